/** Parses metadata.proto and classifies its messages and fields for the two generators. */
import { readFileSync } from 'node:fs';
import protobuf from 'protobufjs';

export interface Schema {
  /** The MetadataRecord message. */
  readonly envelope: protobuf.Type;
  /** Every message in the file. */
  readonly messages: readonly protobuf.Type[];
  /** The messages that become TypeScript interfaces: all except the envelope and the list wrappers. */
  readonly interfaces: readonly protobuf.Type[];
  /** Maps each record message to its field in the envelope. The field's name is the record's `type`. */
  readonly records: ReadonlyMap<protobuf.Type, protobuf.Field>;
  readonly enums: readonly protobuf.Enum[];
}

export function parseSchema(source: string): Schema {
  const root = new protobuf.Root();
  const descriptor = new URL(import.meta.resolve('protobufjs/google/protobuf/descriptor.proto'));
  protobuf.parse(readFileSync(descriptor, 'utf8'), root);
  protobuf.parse(source, root, { alternateCommentMode: true });
  root.resolveAll();
  const declared = (root.lookup('tidelog.metadata') as protobuf.Namespace).nestedArray;
  const messages = declared.filter((item) => item instanceof protobuf.Type);
  const envelope = root.lookupType('tidelog.metadata.MetadataRecord');
  const recordFields = envelope.fieldsArray.filter((field) => field.partOf?.name === 'record');
  return {
    envelope,
    messages,
    interfaces: messages.filter((message) => message !== envelope && wrappedField(message) === undefined),
    records: new Map(recordFields.map((field) => [field.resolvedType as protobuf.Type, field])),
    enums: declared.filter((item) => item instanceof protobuf.Enum),
  };
}

/** Returns the `values` field of a list wrapper such as Int32List, or undefined for any other type. */
export function wrappedField(type: protobuf.Field['resolvedType']): protobuf.Field | undefined {
  return type instanceof protobuf.Type && type.name.endsWith('List') ? type.fields['values'] : undefined;
}

/** Returns how a decoded record represents the field when it is absent from the encoding. */
export function absenceOf(field: protobuf.Field): 'default' | 'null' | 'omitted' {
  if (field.getOption('proto3_optional') !== true) return 'default';
  return field.type === 'string' ? 'null' : 'omitted';
}

/**
 * How one value of a field is represented in the generated code. `toWire` and `fromWire` are the names of conversion
 * functions, as source code.
 */
export interface ValueMapping {
  readonly typeScriptType: string;
  /** The proto3 default value, as source code. */
  readonly defaultValue: string;
  /** Converts or validates the value before encoding. */
  readonly toWire?: string;
  /** Converts or validates the value after decoding. */
  readonly fromWire?: string;
}

const int32: ValueMapping = { typeScriptType: 'number', defaultValue: '0', toWire: 'wire.checkInt32' };

const scalars: Readonly<Record<string, ValueMapping>> = {
  bool: { typeScriptType: 'boolean', defaultValue: 'false' },
  int32,
  sint32: int32,
  sint64: { typeScriptType: 'number', defaultValue: '0', toWire: 'wire.checkInt64', fromWire: 'wire.checkInt64' },
  double: { typeScriptType: 'number', defaultValue: '0' },
  string: { typeScriptType: 'string', defaultValue: `''` },
  bytes: { typeScriptType: 'Buffer', defaultValue: 'wire.emptyBytes', fromWire: 'wire.copyBytes' },
  uuid: { typeScriptType: 'Uuid', defaultValue: 'zeroUuid', toWire: 'wire.uuidToWire', fromWire: 'wire.uuidFromWire' },
};

/** Returns the mapping of a field's value, or of each element if the field is repeated. */
export function mappingOf(field: protobuf.Field): ValueMapping {
  const enumName = field.getOption('(values_of)') as string | undefined;
  if (enumName !== undefined) return { ...int32, typeScriptType: enumName, fromWire: `check${enumName}` };
  if (field.resolvedType instanceof protobuf.Type && field.repeated) {
    const { name } = field.resolvedType;
    return { typeScriptType: name, defaultValue: 'undefined', toWire: `toWire${name}`, fromWire: `fromWire${name}` };
  }
  const scalar = field.map ? undefined : scalars[field.getOption('(uuid)') === true ? 'uuid' : field.type];
  if (scalar !== undefined) return scalar;
  throw new Error(`${field.fullName} has the unsupported type ${field.type}: add a mapping in ${import.meta.filename}`);
}
