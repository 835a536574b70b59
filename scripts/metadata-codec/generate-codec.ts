/**
 * Generates the metadata codec as static code, so a node neither reads metadata.proto nor compiles code at run time.
 *
 *   record ── toWireX ──▶ protobufjs message ── encodeX ──▶ bytes
 *   record ◀─ fromWireX ─ protobufjs message ◀─ decodeX ─── bytes
 *
 * `encodeX` and `decodeX` come from the code generators of protobufjs, which its `pbjs` command also uses. `toWireX`
 * and `fromWireX` convert UUIDs, defaults and list wrappers, using packages/metadata/src/wire-values.ts.
 */
import protobuf from 'protobufjs';
import { absenceOf, mappingOf, wrappedField, type Schema } from './schema.ts';

const preamble = `// @ts-nocheck
/* oxlint-disable */
import { zeroUuid } from '@tidelog/base';
import minimal from 'protobufjs/dist/minimal/protobuf.min.js';
import * as wire from '../wire-values.ts';

const { Reader, Writer, util } = minimal;`;

export function generateCodec({ envelope, messages, interfaces, records, enums }: Schema): string {
  const converters = [...records].map(
    ([{ name }, field]) =>
      `${field.name}: { fieldNumber: ${field.id}, toWire: toWire${name}, fromWire: fromWire${name} }`,
  );
  return [
    preamble,
    `export const encodeEnvelope: wire.EnvelopeEncoder = encode${envelope.name};`,
    `export const decodeEnvelope: wire.EnvelopeDecoder = decode${envelope.name};`,
    `export const converters: wire.RecordConverters = {\n${converters.join(',\n')} };`,
    ...enums.map(enumCheck),
    ...interfaces.flatMap((message) => [toWire(message), fromWire(message, records.get(message)?.name)]),
    ...messages.flatMap((message) => [protobufjsCode('encode', message), protobufjsCode('decode', message)]),
  ].join('\n\n');
}

/** Returns protobufjs's encoder or decoder for a message, with its references to reflection objects resolved. */
function protobufjsCode(verb: 'encode' | 'decode', message: protobuf.Type): string {
  const generator = verb === 'encode' ? protobuf.encoder(message) : protobuf.decoder(message);
  const nested = (_: string, index: string): string =>
    `${verb}${message.fieldsArray[Number(index)]?.resolvedType?.name}`;
  return generator
    .toString()
    .replace(/^function ?\w*/, `function ${verb}${message.name}`)
    .replaceAll(/types\[(\d+)\]\.(?:en|de)code/g, nested)
    .replace('new C\n', '{}\n')
    // Decode strings without strict UTF-8 validation. The encoder accepts unpaired surrogates, so validation could
    // reject a record that is already committed.
    .replaceAll('.stringVerify()', '.string()');
}

function enumCheck({ name, values }: protobuf.Enum): string {
  return `const check${name} = wire.enumCheck('${name}', [${Object.values(values).join(', ')}]);`;
}

function toWire({ name, fieldsArray }: protobuf.Type): string {
  const properties = fieldsArray.map((field) => {
    const value = `record.${field.name}`;
    const converted = valueToWire(field, value);
    const needsGuard = absenceOf(field) === 'omitted' && converted !== value;
    return `${field.name}: ${needsGuard ? `${value} === undefined ? undefined : ${converted}` : converted},`;
  });
  return `function toWire${name}(record) {
    return {\n${properties.join('\n')} $unknowns: record.unknownFields && [record.unknownFields] };
  }`;
}

function valueToWire(field: protobuf.Field, value: string): string {
  const wrapped = wrappedField(field.resolvedType);
  if (wrapped !== undefined) return `{ values: ${valueToWire(wrapped, value)} }`;
  const { toWire: convert, defaultValue } = mappingOf(field);
  if (convert === undefined) return value;
  if (field.repeated) return `${value}.map(${convert})`;
  // Omit the zero UUID explicitly. proto3 omits default values, but protobufjs does not know that the zero UUID is the
  // default of these fields.
  const omitsZeroUuid = defaultValue === 'zeroUuid' && absenceOf(field) === 'default';
  return omitsZeroUuid ? `${value} === zeroUuid ? undefined : ${convert}(${value})` : `${convert}(${value})`;
}

function fromWire({ name, fieldsArray }: protobuf.Type, recordType: string | undefined): string {
  const properties = recordType === undefined ? [] : [`type: '${recordType}',`];
  const assignments: string[] = [];
  for (const field of fieldsArray) {
    const value = `message.${field.name}`;
    if (absenceOf(field) !== 'omitted') properties.push(`${field.name}: ${valueOrDefault(field, value)},`);
    else assignments.push(`if (${value} !== undefined) record.${field.name} = ${valueFromWire(field, value)};`);
  }
  return `function fromWire${name}(message) {
    const record = {\n${properties.join('\n')} };${assignments.join('\n')}
    if (message.$unknowns !== undefined) record.unknownFields = Buffer.concat(message.$unknowns);
    return record;
  }`;
}

function valueOrDefault(field: protobuf.Field, value: string): string {
  const converted = valueFromWire(field, value);
  const scalarDefault = absenceOf(field) === 'null' ? 'null' : mappingOf(field).defaultValue;
  const fallback = field.repeated ? 'wire.emptyList' : scalarDefault;
  return converted === value ? `${value} ?? ${fallback}` : `${value} === undefined ? ${fallback} : ${converted}`;
}

function valueFromWire(field: protobuf.Field, value: string): string {
  const wrapped = wrappedField(field.resolvedType);
  if (wrapped !== undefined) return valueOrDefault(wrapped, `${value}.values`);
  const { fromWire: convert } = mappingOf(field);
  if (convert === undefined) return value;
  return field.repeated ? `${value}.map(${convert})` : `${convert}(${value})`;
}
