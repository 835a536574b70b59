/** Protobuf: the typed format, and the codec for JSON text. */
import {
  clone,
  create,
  fromBinary,
  fromJson,
  toBinary,
  toJsonString,
  type DescFile,
  type DescMessage,
  type FileRegistry,
  type JsonValue,
} from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, type DescriptorProto, type FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { parseExactJson } from '../exact-json.ts';
import type { NamedSchema, RegistryClient } from '../registry-client.ts';
import type { Schema, SchemaReference } from '../resources.ts';
import type { Format, SerdeOptions } from '../typed-serde.ts';
import type { ProtobufSchema } from './inference.ts';
import { link, wellKnownFiles } from './link.ts';
import { encodeIndexes, indexesByName, isMapEntry, splitPayload } from './message-indexes.ts';

/** The imports that every registry has built in. */
const builtIn = /^(google\/protobuf|google\/type|confluent)\//;

export function protobufFormat(
  client: RegistryClient,
  given: ProtobufSchema<unknown>,
  options: SerdeOptions,
): Format<unknown, unknown> {
  if (given.kind !== 'message') throw new TypeError('Expected a message schema from protobuf-es, such as OrderSchema');
  const type = given as unknown as DescMessage;
  const indexes = encodeIndexes(indexesByName(descriptorOf(type.file)).get(type.typeName) ?? []);
  return {
    schemaType: 'PROTOBUF',
    content: () => schemaOf(type.file, new Map(options.references?.map((one) => [one.name, one]))),
    encode(value) {
      const { $typeName = type.typeName } = Object(value) as { $typeName?: string };
      checkPlain(value, type.name);
      if (typeof value === 'object' && value !== null && $typeName === type.typeName)
        return Buffer.concat([indexes, toBinary(type, create(type, value as never))]);
      const actual = $typeName === type.typeName ? String(value) : $typeName;
      throw new TypeError(`Invalid value: expected a message of type ${type.typeName}, got ${actual}`);
    },
    async decoderOf(_, id) {
      const file = parseDescriptor((await client.getSchema(id, { format: 'serialized' })).schema);
      return (payload) => {
        const [names = [type.typeName], bytes] = splitPayload(file, payload);
        if (names.includes(type.typeName)) return fromBinary(type, bytes);
        throw new Error(`expected a message of type ${type.typeName}, got ${names[0]}`);
      };
    },
  };

  /** Registers or looks up the file's imports, and adds them to `known`. */
  async function schemaOf(file: DescFile, known: Map<string, SchemaReference>): Promise<Schema> {
    const references: SchemaReference[] = [];
    for (const imported of file.dependencies) {
      const { name } = imported.proto;
      if (!known.has(name) && !builtIn.test(name)) {
        const schema = await schemaOf(imported, known);
        if (options.autoRegister !== false) await client.register(name, schema);
        known.set(name, { name, subject: name, version: (await client.lookup(name, schema)).version });
      }
      if (known.has(name)) references.push(known.get(name) as SchemaReference);
    }
    const schema = Buffer.from(toBinary(FileDescriptorProtoSchema, descriptorOf(file))).toString('base64');
    return { schemaType: 'PROTOBUF', schema, references };
  }
}

/** protobuf-es reads only properties, so it would write a Date as 1970, and a Map or a Set as empty. */
function checkPlain(value: unknown, name: string): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag === 'Date' || tag === 'Map' || tag === 'Set') {
    const fix = tag === 'Date' ? '. Convert it with timestampFromDate' : '';
    throw new TypeError(`Invalid ${name}: expected a message, a plain object or an array, got a ${tag}${fix}`);
  }
  if (Array.isArray(value)) for (const item of value) checkPlain(item, name);
  else for (const key of Object.keys(value)) checkPlain(Reflect.get(value, key), key);
}

/** Moves map entries behind the declared messages. Only then do the descriptor and its text have the same indexes. */
function descriptorOf(file: DescFile): FileDescriptorProto {
  const sort = ({ nestedType }: DescriptorProto): void =>
    nestedType.sort((a, b) => Number(isMapEntry(a)) - Number(isMapEntry(b))).forEach(sort);
  const descriptor = clone(FileDescriptorProtoSchema, file.proto);
  descriptor.messageType.forEach(sort);
  return descriptor;
}

/** Returns undefined for source text, which a registry returns if it does not support `format=serialized`. */
function parseDescriptor(schema: string): FileDescriptorProto | undefined {
  return /[;{]/.test(schema) ? undefined : fromBinary(FileDescriptorProtoSchema, Buffer.from(schema, 'base64'));
}

export function protobufCodec(schema: string, imports: readonly NamedSchema[], message: string | undefined) {
  const parseFiles = () =>
    [...imports, { name: '', schema }].map(({ name, schema }) => {
      const file = parseDescriptor(schema);
      if (file === undefined) throw new Error('The registry does not support format=serialized for Protobuf schemas');
      return Object.assign(file, { name });
    });
  const files = parseFiles();
  const root = files.at(-1) as FileDescriptorProto;
  const registry = link(files, wellKnownFiles());
  let withoutWellKnown: FileRegistry | undefined;
  const declared = indexesByName(root);
  const names = [...declared.keys()];
  const name = names.find((one) => message === undefined || one === message || one === `${root.package}.${message}`);
  return {
    encode(text: string): Uint8Array {
      if (name === undefined) throw new TypeError(`The schema has no message ${message}. It has ${names.join(', ')}`);
      const type = registry.getMessage(name) as DescMessage;
      const value = fromJson(type, quoteBigints(parseExactJson(text)), { registry });
      return Buffer.concat([encodeIndexes(declared.get(name) ?? []), toBinary(type, value)]);
    },
    decode(payload: Buffer): string {
      const [[typeName = ''] = [], bytes] = splitPayload(root, payload);
      const type = registry.getMessage(typeName) as DescMessage;
      const value = fromBinary(type, bytes);
      try {
        return toJsonString(type, value, { registry, alwaysEmitImplicit: true });
      } catch {
        // The record is valid, but ProtoJSON has no form for one of its well-known values, such as an unknown Any.
        const encoded = (withoutWellKnown ??= link(parseFiles(), [])).getMessage(typeName) as DescMessage;
        return toJsonString(encoded, fromBinary(encoded, bytes), { alwaysEmitImplicit: true });
      }
    },
  };
}

/** ProtoJSON accepts any number as a string, and only then does protobuf-es keep a 64-bit value exact. */
function quoteBigints(value: unknown): JsonValue {
  return JSON.parse(
    JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? String(one) : one)),
  ) as JsonValue;
}
