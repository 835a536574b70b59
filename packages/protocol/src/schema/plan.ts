/**
 * Resolves a message schema for one version into a plan: which fields are present and nullable, how each is encoded,
 * and its default. The compiled codec and the closure codec are built only from this plan.
 *
 * Planning also rejects invalid schemas: a name that is not an identifier, a duplicate tag, or a tagged field in a
 * non-flexible version.
 */
import { assert, Chunks, sumOf, zeroUuid } from '@tidelog/base';
import type { Field, Fields, Kind } from './field.ts';

export interface ValuePlan {
  readonly kind: Kind;
  readonly nullable: boolean;
  /** True if the length is encoded as an unsigned varint of n + 1, with 0 for null. */
  readonly compact: boolean;
  readonly element: ValuePlan | undefined;
  readonly struct: StructPlan | undefined;
  /** The minimum encoded size of one value, in bytes. */
  readonly minSize: number;
  /** The estimated heap size of a decoded value in bytes, excluding array elements. */
  readonly weight: number;
}

export interface FieldPlan extends ValuePlan {
  readonly name: string;
  /** True if the field exists in this version. */
  readonly present: boolean;
  /** The field's tag, or -1 if it is not a tagged field. */
  readonly tag: number;
  /** True if the encoder's input may omit the field, in which case the default is used. */
  readonly omittable: boolean;
  /** True if the field is absent from this version and the encoder rejects a non-default value for it. */
  readonly rejects: boolean;
  /** The default value. Undefined for an array or struct, whose default is created on each use. */
  readonly default: number | boolean | string | null | Buffer | Chunks | undefined;
}

export interface StructPlan {
  /** A number that is unique within the plan and is used to name the generated functions. */
  readonly id: number;
  /** The fields of all versions, in declaration order. */
  readonly fields: readonly FieldPlan[];
  /** The tagged fields of this version, in ascending tag order. */
  readonly tagged: readonly FieldPlan[];
  readonly flexible: boolean;
}

export interface MessagePlan {
  readonly name: string;
  readonly version: number;
  readonly root: StructPlan;
}

const emptyBytes = Buffer.alloc(0);
const identifier = /^[a-z][A-Za-z0-9]*$/;

const fixedSize: Partial<Record<Kind, number>> = {
  int8: 1,
  bool: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  float64: 8,
  uuid: 16,
};

/**
 * The approximate heap size of a decoded value of each type, in bytes. It includes the 8 bytes that the value or its
 * pointer occupies in the parent object or array. Measured on 64-bit V8 without pointer compression.
 */
const heapWeight: Record<Kind, number> = {
  int8: 8,
  int16: 8,
  int32: 8,
  uint16: 8,
  uint32: 8,
  bool: 8,
  int64: 24,
  float64: 24,
  string: 32,
  uuid: 48,
  bytes: 104,
  records: 160,
  array: 40,
  struct: 32,
};

export function planMessage(name: string, declaration: MessageDeclaration, version: number): MessagePlan {
  return { name, version, root: new Planner(name, declaration, version).struct(declaration.fields) };
}

class Planner {
  readonly #name: string;
  readonly #version: number;
  readonly #flexible: boolean;
  readonly #strict: boolean;
  #structs = 0;

  constructor(name: string, declaration: MessageDeclaration, version: number) {
    this.#name = name;
    this.#version = version;
    this.#flexible = version >= declaration.flexibleSince;
    this.#strict = declaration.strict === true;
  }

  struct(fields: Fields): StructPlan {
    const id = this.#structs++;
    const plans = Object.entries(fields).map(([name, field]) => this.#field(name, field));
    const tagged = plans.filter((field) => field.present && field.tag >= 0).sort((a, b) => a.tag - b.tag);
    for (let i = 1; i < tagged.length; i++) {
      assert(tagged[i]?.tag !== tagged[i - 1]?.tag, `${this.#name}: tag ${tagged[i]?.tag} is used twice`);
    }
    return { id, fields: plans, tagged, flexible: this.#flexible };
  }

  #field(name: string, field: Field): FieldPlan {
    const { since = 0, until = Infinity, tag = -1, ignorable, default: fallback } = field.options;
    assert(identifier.test(name) && name !== '__proto__', `${this.#name}: invalid field name ${JSON.stringify(name)}`);
    const present = this.#version >= since && this.#version <= until;
    assert(
      !present || tag < 0 || this.#flexible,
      `${this.#name}: tagged field ${name} in non-flexible version ${this.#version}`,
    );
    const value = this.#value(field);
    return {
      ...value,
      name,
      present,
      tag,
      omittable: tag >= 0 || fallback !== undefined || 'since' in field.options || 'until' in field.options,
      rejects: !present && this.#strict && ignorable !== true,
      default: fallback === undefined ? implicitDefault(field.kind, value.nullable) : fallback,
    };
  }

  #value(field: Field): ValuePlan {
    const { nullable, nullableSince = Infinity, neverFlexible } = field.options;
    const compact = this.#flexible && neverFlexible !== true;
    const canBeNull = nullable === true || this.#version >= nullableSince;
    const element = field.element === undefined ? undefined : this.#value(field.element);
    const struct = field.fields === undefined ? undefined : this.struct(field.fields);
    const ownSize = struct === undefined ? lengthSize(field.kind, compact) : structSize(struct);
    return {
      kind: field.kind,
      nullable: canBeNull,
      compact,
      element,
      struct,
      minSize: fixedSize[field.kind] ?? (struct !== undefined && canBeNull ? 1 : ownSize),
      weight: heapWeight[field.kind] + (struct === undefined ? 0 : structWeight(struct)),
    };
  }
}

function implicitDefault(kind: Kind, nullable: boolean): FieldPlan['default'] {
  switch (kind) {
    case 'bool':
      return false;
    case 'string':
      return '';
    case 'uuid':
      return zeroUuid;
    case 'bytes':
      return emptyBytes;
    case 'records':
      return nullable ? null : Chunks.empty;
    case 'array':
    case 'struct':
      return undefined;
    default:
      return 0;
  }
}

/** Returns the size of the length prefix of a string, array or byte array. */
function lengthSize(kind: Kind, compact: boolean): number {
  if (compact) return 1;
  return kind === 'string' ? 2 : 4;
}

function structSize(struct: StructPlan): number {
  let size = struct.flexible ? 1 : 0;
  for (const field of struct.fields) if (field.present && field.tag < 0) size += field.minSize;
  return size;
}

function structWeight(struct: StructPlan): number {
  return sumOf(struct.fields, (field) => (allocates(field) ? field.weight : 8));
}

/** Returns true if decoding always allocates a value for the field, even when the sender omits it. */
function allocates(field: FieldPlan): boolean {
  if (!field.present || field.tag >= 0) return field.default === undefined;
  return true;
}

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

export interface MessageDeclaration {
  readonly versions: VersionRange;
  readonly flexibleSince: number;
  readonly fields: Fields;
  /**
   * If true, encoding fails when a field that is not `ignorable` has a non-default value and the version lacks that
   * field. Set for requests and data messages.
   */
  readonly strict?: boolean;
  /** The maximum number of bytes that the decoder reads. Set for headers. */
  readonly maxBytes?: number;
  /** The default memory budget for decoding, in heap bytes per input byte. */
  readonly memoryPerByte?: number;
  /** The int16 record type that prefixes the key of a coordinator record on disk. */
  readonly recordType?: number;
}
