/**
 * Converts options between their text form and the wire format, in which a descriptor holds them. The text format
 * of @bufbuild/protobuf is not used, because it takes quadratic time for extensions and enum values.
 */
import { createRegistry, type DescMessage, fromBinary, toBinary } from '@bufbuild/protobuf';
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import * as wkt from '@bufbuild/protobuf/wkt';
import { FieldDescriptorProto_Label as Label } from '@bufbuild/protobuf/wkt';
import { InvalidSchemaError, maxSchemaDepth, type StepBudget } from '../format.ts';
import { extensionKey, type Field, isDelimited, join, type LinkedFile, type MessageType } from './linker.ts';
import { type Definition, scopesOf } from './linker.ts';
import { escapeBytes, formatScalar, parseScalar, readScalar, type Scalar, scalarNames } from './scalars.ts';
import { type ScalarValue, unescape, wireTypeOf } from './scalars.ts';
import { defaultJsonName, type Element, fail, type Option, type OptionValue, sortBy } from './source-file.ts';
import { isPackable } from './validate.ts';

const descriptorTypes = createRegistry(wkt.file_google_protobuf_descriptor);

function optionsSchemaOf(element: Element): DescMessage {
  return descriptorTypes.getMessage(element.$typeName)!.field['options']!.message!;
}

/** Enums have the wire format of `int32`. */
function scalarOf(field: Field): Scalar {
  return scalarNames.get(field.proto.type) ?? 'int32';
}

function isAggregate(value: OptionValue): value is readonly Option[] {
  return Array.isArray(value);
}

function hasImplicitPresence({ proto, file, extendee }: Field): boolean {
  if (extendee || proto.label === Label.REPEATED || Object.hasOwn(proto, 'oneofIndex')) return false;
  const presence = proto.options?.features?.fieldPresence || file.proto.options?.features?.fieldPresence;
  return file.proto.syntax === 'proto3' || presence === wkt.FeatureSet_FieldPresence.IMPLICIT;
}

export class OptionCodec {
  readonly #file: LinkedFile;
  readonly #find: (name: string) => Definition | undefined;
  readonly #standard: (name: string) => Definition | undefined;
  readonly #budget: StepBudget;
  /** The name of the current element, from which the names of extensions are resolved. */
  #scope = '';
  /** The element or option that an error refers to. */
  #part: object = {};
  #omitsSourceOptions = false;

  /** `standard` finds the definitions that options can use without an import. */
  constructor(
    file: LinkedFile,
    symbols: ReadonlyMap<string, Definition>,
    standard: (name: string) => Definition | undefined,
    budget: StepBudget,
  ) {
    this.#file = file;
    this.#find = (name) => symbols.get(name) ?? standard(name);
    this.#standard = standard;
    this.#budget = budget;
  }

  /** Stores the text form of the options in the descriptor. */
  encode(): void {
    this.#forEachElement((element, field) => {
      if (field && !Object.hasOwn(element, 'jsonName')) field.proto.jsonName = defaultJsonName(field.proto.name);
      const options = this.#file.options.get(element);
      if (!options) return;
      const schema = optionsSchemaOf(element);
      const writer = new BinaryWriter();
      const assigned = new Set<string>();
      for (const option of options) {
        this.#part = option;
        if (field && /^(default|json_name)$/.test(option.name.join('.'))) this.#setPseudoOption(field, option, assigned);
        else this.#write(writer, this.#standard(schema.typeName) as MessageType, option, assigned, '');
      }
      const bytes = writer.finish();
      if (bytes.length > 0) Object.assign(element, { options: fromBinary(schema, bytes) });
    });
  }

  /**
   * Replaces the text form of the options with one that depends only on their values in the descriptor.
   * `omitsSourceOptions` leaves out those with `RETENTION_SOURCE`, which protoc strips from generated code.
   */
  decode(omitsSourceOptions: boolean): void {
    this.#omitsSourceOptions = omitsSourceOptions;
    this.#forEachElement((element, field) => {
      const schema = optionsSchemaOf(element);
      const bytes = element.options && toBinary(schema, element.options);
      const options = bytes ? this.#read(this.#standard(schema.typeName) as MessageType, [bytes], 0) : [];
      this.#file.options.set(element, field ? [...this.#pseudoOptions(field), ...options] : options);
    });
  }

  #forEachElement(visit: (element: Element, field?: Field) => void): void {
    const enter = (scope: string, element: Element, field?: Field): void => {
      this.#scope = scope;
      this.#part = element;
      try {
        visit(element, field);
      } catch (error) {
        if (error instanceof InvalidSchemaError) throw error;
        // The library throws plain errors for malformed wire data.
        this.#fail(`the options are malformed: ${(error as Error).message}`);
      }
    };
    enter(this.#file.proto.package, this.#file.proto);
    for (const definition of this.#file.definitions) {
      const { kind, name, proto } = definition;
      if (kind !== 'package') enter(name, proto, kind === 'field' ? definition : undefined);
      if (kind === 'message') for (const range of proto.extensionRange) enter(name, range);
    }
  }

  #fail(problem: string): never {
    fail(this.#file, this.#part, `in the options of ${this.#scope || 'the file'}, ${problem}`);
  }

  /** `default` and `json_name` are written as options, but are properties of the field. */
  #setPseudoOption(field: Field, { name, value }: Option, assigned: Set<string>): void {
    const { proto } = field;
    this.#assignOnce(assigned, name.join());
    if (name[0] === 'json_name') {
      if (field.extendee) this.#fail('json_name is not allowed, because the field is an extension');
      proto.jsonName = (parseScalar('string', value) ?? this.#fail('json_name must be a string')).toString();
      return;
    }
    const text = this.#default(field, value);
    proto.defaultValue = scalarOf(field) === 'bytes' ? escapeBytes(text as Buffer) : text.toString();
  }

  #pseudoOptions(field: Field): Option[] {
    const { name, jsonName, defaultValue } = field.proto;
    const options: Option[] = [];
    if (Object.hasOwn(field.proto, 'defaultValue')) {
      let value: OptionValue | undefined = defaultValue;
      if (scalarOf(field) === 'string') value = Buffer.from(defaultValue);
      if (scalarOf(field) === 'bytes') value = unescape(defaultValue);
      options.push({ name: ['default'], value: this.#default(field, value ?? '') });
    }
    if (!field.extendee && jsonName !== defaultJsonName(name)) {
      options.push({ name: ['json_name'], value: Buffer.from(jsonName) });
    }
    return options;
  }

  #default(field: Field, value: OptionValue): string | Buffer {
    const { proto, type, file } = field;
    if (file.proto.syntax === 'proto3' || proto.label === Label.REPEATED || type?.kind === 'message') {
      this.#fail('a default is not allowed in proto3, or for a repeated field or a message');
    }
    if (!type) return formatScalar(scalarOf(field), this.#scalar(field, value));
    if (typeof value === 'string' && type.byNameOrNumber.has(value)) return value;
    return this.#fail(`the default must be a value of ${type.name}`);
  }

  #assignOnce(assigned: Set<string>, name: string): void {
    if (assigned.has(name)) this.#fail(`${name} is set twice`);
    assigned.add(name);
  }

  #scalar(field: Field, value: OptionValue): ScalarValue {
    const { type } = field;
    const named = type?.kind === 'enum' && typeof value === 'string' ? type.byNameOrNumber.get(value) : undefined;
    const scalar = named?.number ?? parseScalar(scalarOf(field), value);
    if (scalar !== undefined) return scalar;
    const actual = isAggregate(value) ? 'a message' : `'${value.toString()}'`;
    return this.#fail(`${field.name} expects a value of type ${type?.name ?? scalarOf(field)}, but found ${actual}`);
  }

  #extension(scope: string, name: string): Field | undefined {
    for (const outer of scopesOf(scope, name, this.#budget)) {
      const found = this.#find(join(outer, name.replace(/^\./, '')));
      if (found?.kind === 'field' && found.extendee) return found;
    }
    return undefined;
  }

  #field(type: MessageType, name: string): Field {
    if (/^[([]/.test(name)) {
      const path = name.slice(1, -1);
      const field = (name.startsWith('[') && this.#extension('', path)) || this.#extension(this.#scope, path);
      if (field?.extendee?.name === type.name) return field;
      this.#fail(`${name} is not an extension of ${type.name}. Import the file that defines it`);
    }
    const group = type.byNameOrNumber.get(name.toLowerCase());
    const field = type.byNameOrNumber.get(name) ?? (group?.type?.proto.name === name ? group : undefined);
    return field && name !== 'uninterpreted_option' ? field : this.#fail(`${type.name} has no field ${name}`);
  }

  /** `assigned` has the paths of the singular fields that are set, and `prefix` is the path to `type`. */
  #write(writer: BinaryWriter, type: MessageType, option: Option, assigned: Set<string>, prefix: string): void {
    const { value } = option;
    const [name = '', ...rest] = option.name;
    this.#budget.spend(1 + ((prefix.length + name.length + (isAggregate(value) ? 0 : value.length)) >> 5));
    if (type.name === 'google.protobuf.Any' && name.includes('/')) return this.#writeAny(writer, name, value);
    const field = this.#field(type, name);
    const { number, label } = field.proto;
    const path = join(prefix, field.extendee ? `(${field.name})` : field.proto.name);
    if (rest.length === 0 && label !== Label.REPEATED) this.#assignOnce(assigned, path);
    if (rest.length > 0 && (label === Label.REPEATED || field.type?.kind !== 'message')) {
      this.#fail(`${path} is not a singular message, so its fields cannot be set separately`);
    }
    if (field.type?.kind !== 'message') {
      const scalar = scalarOf(field);
      writer.tag(number, wireTypeOf(scalar));
      return void writer[scalar === 'string' ? 'bytes' : scalar](this.#scalar(field, value) as never);
    }
    if (isDelimited(field)) writer.tag(number, WireType.StartGroup);
    else writer.tag(number, WireType.LengthDelimited).fork();
    if (rest.length > 0) this.#write(writer, field.type, { name: rest, value }, assigned, path);
    else this.#writeAggregate(writer, field.type, value);
    return void (isDelimited(field) ? writer.tag(number, WireType.EndGroup) : writer.join());
  }

  #writeAggregate(writer: BinaryWriter, type: MessageType, value: OptionValue): void {
    if (!isAggregate(value)) this.#fail(`a value of type ${type.name} must be written as { field: value }`);
    const assigned = new Set<string>();
    for (const option of value) this.#write(writer, type, option, assigned, '');
  }

  /** Writes `[type.googleapis.com/a.B] { ... }`. */
  #writeAny(writer: BinaryWriter, name: string, value: OptionValue): void {
    const type = this.#find(name.slice(name.lastIndexOf('/') + 1, -1));
    if (type?.kind !== 'message') this.#fail(`the type of ${name} is not defined`);
    writer.tag(1, WireType.LengthDelimited).string(name.slice(1, -1)).tag(2, WireType.LengthDelimited).fork();
    this.#writeAggregate(writer, type, value);
    writer.join();
  }

  /** Merges the encoded messages, and returns their fields in the order of the field numbers. */
  #read(type: MessageType, messages: Uint8Array[], depth: number): Option[] {
    if (depth > maxSchemaDepth) this.#fail(`the nesting depth exceeds the limit of ${maxSchemaDepth}`);
    const values = new Map<Field, (ScalarValue | Uint8Array)[]>();
    for (const bytes of messages) {
      for (const reader = new BinaryReader(bytes); reader.pos < reader.len; ) {
        const [number, wireType] = reader.tag();
        if (wireType === WireType.EndGroup) break;
        const field = type.byNameOrNumber.get(number) ?? this.#find(extensionKey(type, number));
        if (field?.kind !== 'field' || field.proto.name === 'uninterpreted_option') {
          this.#fail(`field ${number} of ${type.name} is unknown. Import the file that defines it`);
        }
        const list = values.get(field) ?? [];
        values.set(field, list);
        this.#readValues(reader, field, wireType, list);
      }
    }
    return sortBy([...values], ([field]) => field.proto.number).flatMap(([field, list]) => {
      const { options } = field.proto;
      if (this.#omitsSourceOptions && options?.retention === wkt.FieldOptions_OptionRetention.RETENTION_SOURCE) return [];
      const name = [this.#nameOf(field, depth)];
      return this.#format(field, list, depth).map((value) => ({ name, value }));
    });
  }

  #readValues(reader: BinaryReader, field: Field, wireType: WireType, list: (ScalarValue | Uint8Array)[]): void {
    const scalar = scalarOf(field);
    const isMessage = field.type?.kind === 'message';
    this.#budget.spend(1 + (field.name.length >> 5));
    if (isMessage && wireType === WireType.StartGroup) list.push(reader.skip(wireType, field.proto.number));
    else if (isMessage && wireType === WireType.LengthDelimited) list.push(reader.bytes());
    else if (!isMessage && wireType === wireTypeOf(scalar)) list.push(readScalar(scalar, reader));
    else if (isPackable(field) && wireType === WireType.LengthDelimited) {
      for (const packed = new BinaryReader(reader.bytes()); packed.pos < packed.len; ) {
        this.#readValues(packed, field, wireTypeOf(scalar), list);
      }
    } else this.#fail(`${field.name} has wire type ${wireType}, which does not match its type`);
  }

  #nameOf(field: Field, depth: number): string {
    if (!field.extendee) return field.proto.name;
    if (depth > 0) return `[${field.name}]`;
    return this.#extension(this.#scope, field.name) === field ? `(${field.name})` : `(.${field.name})`;
  }

  #format(field: Field, list: (ScalarValue | Uint8Array)[], depth: number): OptionValue[] {
    const { type } = field;
    const isRepeated = field.proto.label === Label.REPEATED;
    if (type?.kind === 'message') {
      const encoded = isRepeated ? list.map((bytes) => [bytes]) : [list];
      const messages = encoded.map((parts) => this.#read(type, parts as Uint8Array[], depth + 1));
      if (!type.proto.options?.mapEntry) return messages;
      const keyOf = ([first]: Option[]): string => (first?.name[0] === 'key' ? (first.value as Buffer).toString() : '');
      return sortBy([...new Map(messages.map((entry) => [keyOf(entry), entry]))], ([key]) => key).map(([, it]) => it);
    }
    return (isRepeated ? list : list.slice(-1)).flatMap((value) => {
      const text = formatScalar(scalarOf(field), value as ScalarValue);
      const isZero = text.length === 0 || text === '0' || text === 'false';
      if (isZero && hasImplicitPresence(field)) return [];
      return [type?.byNameOrNumber.get(value as number)?.name ?? text];
    });
  }
}
