/** Converts between Protobuf payloads of any schema and ProtoJSON. The console uses this module, too. */
import { fromBinary, fromJson, toBinary, toJson } from '@bufbuild/protobuf';
import type { DescField, DescMessage, FileRegistry, JsonValue, ScalarType } from '@bufbuild/protobuf';
import type { FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { mayHaveUnsafeInteger, parseExactJson, stringifyExactJson } from '@tidelog/client/serde';
import type { NamedSchema } from '../registry-client.ts';
import { parseFiles } from './descriptors.ts';
import { link, wellKnownFiles } from './link.ts';
import { encodeIndexes, indexesByName, selectName, splitPayload } from './message-indexes.ts';
import { checkWireTypes, messageOfUrl } from './wire-types.ts';

export { ScalarType, type DescField, type DescMessage } from '@bufbuild/protobuf';

interface ReadOptions {
  readonly useProtoFieldName?: boolean;
  /** Limits how far a small payload can expand. See `checkWireTypes`. */
  readonly budget?: number;
  readonly convert?: Convert;
}

/** Replaces a JSON number, string or boolean. The type is undefined for an enum, and inside a `Struct` or `Value`. */
type Convert = (value: unknown, scalar: ScalarType | undefined) => unknown;

/** `schema` and `imports` are base64 descriptors. `message` is the type to write, and to assume if in doubt. */
export function protobufCodec(schema: string, imports: readonly NamedSchema[], message: string | undefined) {
  const files = parseFiles(schema, imports);
  const root = files.at(-1) as FileDescriptorProto;
  const registry = link(files, wellKnownFiles());
  let withoutWellKnown: FileRegistry | undefined;
  const declared = indexesByName(root);
  const names = [...declared.keys()];
  const name = names.find((one) => message === undefined || one === message || one === `${root.package}.${message}`);
  const indexes = encodeIndexes(declared.get(name ?? '') ?? []);
  /** Returns ProtoJSON, with a further property for each unknown field. */
  function read(payload: Buffer, { useProtoFieldName = false, budget, convert }: ReadOptions = {}): unknown {
    const [candidates, bytes] = splitPayload(root, payload);
    const typeName = selectName(candidates, message && name);
    const type = registry.getMessage(typeName) as DescMessage;
    const options = { useProtoFieldName, alwaysEmitImplicit: true };
    let unknown, json: unknown;
    try {
      unknown = checkWireTypes(type, bytes, budget, registry);
      json = toJson(type, fromBinary(type, bytes), { ...options, registry });
    } catch {
      // The record may be valid although ProtoJSON has no form for a well-known value, such as an unreadable Any.
      unknown = checkWireTypes(type, bytes, budget);
      const encoded = (withoutWellKnown ??= link(parseFiles(schema, imports), [])).getMessage(typeName) as DescMessage;
      json = toJson(encoded, fromBinary(encoded, bytes), options);
    }
    if (convert !== undefined) json = convertLeaves(registry, type, json, convert);
    for (const [path, fields] of Map.groupBy(unknown, ([path]) => path)) {
      const values = fields.map(([, one]) => (typeof one === 'bigint' ? one : Buffer.from(one).toString('base64')));
      Reflect.set(json as object, path, values.length === 1 ? values[0] : values);
    }
    return json;
  }
  return {
    /** The message that `encode` writes, or the first one if the schema has several. */
    type: name === undefined ? undefined : registry.getMessage(name),
    read,
    decode: (payload: Buffer): string => stringifyExactJson(read(payload)),
    encode(text: string): Uint8Array {
      if (name === undefined) throw new TypeError(`The schema has no message ${message}. It has ${names.join(', ')}`);
      if (message === undefined && root.messageType.length > 1) {
        const fix =
          "Select one with the option message, --value-message or --key-message, or in the console's produce form";
        throw new TypeError(`The schema has several messages: ${names.join(', ')}. ${fix}`);
      }
      const type = registry.getMessage(name) as DescMessage;
      const parsed = parseExactJson(text);
      const json = mayHaveUnsafeInteger(text) ? convertLeaves(registry, type, parsed, withoutBigint) : parsed;
      return Buffer.concat([indexes, toBinary(type, fromJson(type, json as JsonValue, { registry }))]);
    },
  };
}

/** A field accepts any number as a string, which keeps a 64-bit value exact. In a `Struct`, that would be a string. */
const withoutBigint: Convert = (value, scalar) => {
  if (typeof value !== 'bigint') return value;
  return scalar === undefined ? Number(value) : String(value);
};

/** Returns a copy of a message's ProtoJSON in which `convert` has replaced each number, string and boolean. */
function convertLeaves(registry: FileRegistry, root: DescMessage, json: unknown, convert: Convert): unknown {
  const mapValues = (value: object, map: (item: unknown, key: string) => unknown): unknown =>
    Array.isArray(value)
      ? value.map((item) => map(item, ''))
      : Object.fromEntries(Object.entries(value).map(([key, item]) => [key, map(item, key)]));
  function visit(value: unknown, declared: DescMessage | undefined, field?: DescField): unknown {
    const isFreeForm = /^google\.protobuf\.(Struct|Value|ListValue)$/.test(declared?.typeName ?? '');
    // A wrapper such as Int64Value is written as the value of its only field.
    if (typeof value !== 'object')
      return convert(value, isFreeForm ? undefined : (declared?.fields[0] ?? field)?.scalar);
    if (value === null) return null;
    const isAny = declared?.typeName === 'google.protobuf.Any';
    const type = isAny ? messageOfUrl(registry, String(Reflect.get(value, '@type'))) : declared;
    return mapValues(value, (item, key) => {
      if (isAny && key === 'value' && type?.typeName.startsWith('google.protobuf.')) return visit(item, type);
      const inner = isFreeForm
        ? undefined
        : type?.fields.find(({ name, jsonName }) => key === name || key === jsonName);
      const one = (element: unknown): unknown => visit(element, inner?.message, inner);
      const isCollection = inner?.fieldKind === 'list' || inner?.fieldKind === 'map';
      return isCollection && typeof item === 'object' && item !== null ? mapValues(item, one) : one(item);
    });
  }
  return visit(json, root);
}
