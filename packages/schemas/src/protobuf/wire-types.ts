/** Checks the wire types of a payload. protobuf-es ignores them, so it would misread a field of another type. */
import { fromBinary, ScalarType, type DescField, type DescMessage, type Registry } from '@bufbuild/protobuf';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import {
  AnySchema,
  FeatureSet_FieldPresence as Presence,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt';

const fieldTypes: Partial<Record<WireType, readonly Type[]>> = {
  [WireType.Varint]: [Type.INT32, Type.INT64, Type.UINT32, Type.UINT64, Type.SINT32, Type.SINT64, Type.BOOL, Type.ENUM],
  [WireType.Bit32]: [Type.FLOAT, Type.FIXED32, Type.SFIXED32],
  [WireType.Bit64]: [Type.DOUBLE, Type.FIXED64, Type.SFIXED64],
  [WireType.LengthDelimited]: [Type.STRING, Type.BYTES, Type.MESSAGE],
  [WireType.StartGroup]: [Type.GROUP],
};

export function hasWireType(type: Type, isRepeated: boolean, wireType: WireType): boolean {
  const isPacked = isRepeated && type !== Type.GROUP && wireType === WireType.LengthDelimited;
  return isPacked || fieldTypes[wireType]?.includes(type) === true;
}

/** A message or a map entry. */
interface Layout {
  readonly fields: Map<number, Field>;
  /** The number of fields and oneofs that have a value even if the payload omits them. */
  readonly implicit: number;
  readonly isAny?: boolean;
}

interface Field {
  readonly name: string;
  readonly type: Type;
  readonly isRepeated?: boolean;
  readonly nested?: Layout | undefined;
  /** The numbers of a closed enum. protobuf-es treats any other number as an unknown field. */
  readonly numbers?: ReadonlySet<number>;
}

const layouts = new WeakMap<DescMessage, Layout>();

function layoutOf(message: DescMessage): Layout {
  const known = layouts.get(message);
  if (known !== undefined) return known;
  const implicit =
    message.fields.filter(({ presence }) => presence === Presence.IMPLICIT).length + message.oneofs.length;
  const layout = { fields: new Map<number, Field>(), implicit, isAny: message.typeName === AnySchema.typeName };
  layouts.set(message, layout);
  for (const field of message.fields) layout.fields.set(field.number, fieldOf(field));
  return layout;
}

const typeOf = (scalar: ScalarType): Type => Type[ScalarType[scalar] as keyof typeof Type];

function fieldOf(field: DescField): Field {
  const { name, scalar, message } = field;
  const isGroup = 'delimitedEncoding' in field && field.delimitedEncoding;
  const messageType = isGroup ? Type.GROUP : Type.MESSAGE;
  const valueType = scalar ? typeOf(scalar) : Type.ENUM;
  const type = message ? messageType : valueType;
  const value = { name, type, isRepeated: field.fieldKind === 'list', nested: message && layoutOf(message) };
  if (field.fieldKind === 'enum' && !field.enum.open)
    return { ...value, numbers: new Set(field.enum.values.map(({ number }) => number)) };
  if (field.fieldKind !== 'map') return value;
  const fields = new Map<number, Field>().set(1, { name: 'key', type: typeOf(field.mapKey) });
  return { name, type: Type.MESSAGE, nested: { fields: fields.set(2, { ...value, name: 'value' }), implicit: 0 } };
}

const widerTypes = new Map([
  [Type.INT32, Type.INT64],
  [Type.UINT32, Type.UINT64],
  [Type.SINT32, Type.SINT64],
]);

/** Throws if a field number has a type in `registered` that cannot hold the values of its type in `own`. */
export function checkFieldTypes(own: DescMessage, registered: DescMessage): void {
  const describe = (type: Type, isRepeated = false) => (isRepeated ? 'repeated ' : '') + Type[type].toLowerCase();
  const pairs = new Map([[layoutOf(own), layoutOf(registered)]]);
  // A Map iterator also visits the entries that are added during the loop.
  for (const [writer, reader] of pairs) {
    for (const [number, { name, type, isRepeated, nested }] of writer.fields) {
      const other = reader.fields.get(number);
      if (other === undefined) continue;
      if ((other.type !== type && other.type !== widerTypes.get(type)) || (isRepeated && !other.isRepeated)) {
        const actual = describe(type, isRepeated);
        const expected = describe(other.type, other.isRepeated);
        throw new TypeError(`Invalid type of field ${name}: the subject's schema has ${expected}, got ${actual}`);
      }
      if (nested && other.nested && !pairs.has(nested)) pairs.set(nested, other.nested);
    }
  }
}

/** An unknown field takes much more memory than an implicit one. */
const unknownFieldCost = 8;

/** A field that its message does not declare. The path ends with its number. Other wire types than varint are bytes. */
type UnknownField = readonly [path: string, value: bigint | Uint8Array];

/**
 * Returns the unknown fields of a payload. Throws if a field has the wrong wire type, or if its implicit and unknown
 * fields cost more than `budget`. An implicit field costs 1. It checks the value of an Any if `registry` has its type.
 */
export function checkWireTypes(
  type: DescMessage,
  bytes: Uint8Array,
  budget = Infinity,
  registry?: Registry,
): UnknownField[] {
  const unknown: UnknownField[] = [];
  function spend(cost: number): void {
    budget -= cost;
    if (budget < 0) throw new Error(`too many fields for a payload of ${bytes.length} bytes`);
  }
  function addUnknown(...field: UnknownField): void {
    spend(unknownFieldCost + field[0].length);
    unknown.push(field);
  }
  /** A group has no `end`, and ends with a tag instead. */
  function check(reader: BinaryReader, { fields, implicit }: Layout, path: string, end: number | undefined): void {
    spend(implicit);
    while (reader.pos < (end ?? Infinity)) {
      const [number, wireType] = reader.tag();
      const field = fields.get(number);
      if (wireType === WireType.EndGroup && end === undefined) return;
      if (field === undefined) addUnknown(path + number, readUnknown(reader, number, wireType));
      else if (!hasWireType(field.type, field.isRepeated === true, wireType))
        throw new Error(`the field ${path}${field.name} has the unexpected wire type ${wireType}`);
      else if (field.numbers !== undefined) {
        const value = reader.int32();
        if (!field.numbers.has(value)) addUnknown(path + number, BigInt(value));
      } else if (field.nested === undefined) reader.skip(wireType, number);
      else if (registry !== undefined && field.nested.isAny === true && field.type === Type.MESSAGE) {
        const { typeUrl, value } = fromBinary(AnySchema, reader.bytes());
        const packed = messageOfUrl(registry, typeUrl);
        if (packed) check(new BinaryReader(value), layoutOf(packed), `${path}${field.name}.`, value.length);
      } else {
        const nestedEnd = field.type === Type.GROUP ? undefined : reader.uint32() + reader.pos;
        check(reader, field.nested, `${path}${field.name}.`, nestedEnd);
      }
    }
    if (reader.pos !== end) throw new Error('a field exceeds the length of its message');
  }
  check(new BinaryReader(bytes), layoutOf(type), '', bytes.length);
  return unknown;
}

export function messageOfUrl(registry: Registry, typeUrl: string): DescMessage | undefined {
  return registry.getMessage(typeUrl.slice(typeUrl.lastIndexOf('/') + 1));
}

function readUnknown(reader: BinaryReader, number: number, wireType: WireType): UnknownField[1] {
  if (wireType === WireType.Varint) return BigInt(reader.int64());
  return wireType === WireType.LengthDelimited ? reader.bytes() : reader.skip(wireType, number);
}
