/** The typed Protobuf format. */
import { clone, create, fromBinary, toBinary, type DescFile, type DescMessage } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, type DescriptorProto, type FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { fetchReferences, undefinedFor, type RegistryClient } from '../registry-client.ts';
import type { Schema, SchemaReference } from '../resources.ts';
import type { Format, SerdeOptions } from '../typed-serde.ts';
import { checkMessage } from './check-message.ts';
import { outlineOf, parseDescriptor, parseFiles } from './descriptors.ts';
import type { ProtobufSchema } from './inference.ts';
import { link, wellKnownFiles } from './link.ts';
import { encodeIndexes, indexesByName, isMapEntry, selectName, splitPayload } from './message-indexes.ts';
import { checkFieldTypes, checkWireTypes } from './wire-types.ts';

/** The options of `registry.protobuf`. */
export interface ProtobufSerdeOptions extends SerdeOptions {
  /**
   * States that the topic has only this message type. It matters only for a nested message whose parent has a `map`
   * field: without it, the serde neither writes nor reads a record that could also be a sibling of that message.
   * @defaultValue false
   */
  readonly assumeType?: boolean | undefined;
}

/** The imports that every registry has built in. */
const builtIn = /^(google\/protobuf|google\/type|confluent)\//;

export function protobufFormat(
  client: RegistryClient,
  given: ProtobufSchema<unknown>,
  options: ProtobufSerdeOptions,
): Format<unknown, unknown> {
  if (given.kind !== 'message') throw new TypeError('Expected a message schema from protobuf-es, such as OrderSchema');
  const type = given as unknown as DescMessage;
  const assumed = options.assumeType === true ? type.typeName : undefined;
  const withOwnIndexes = indexerOf(descriptorOf(type.file), type, assumed);
  function encodeMessage(value: unknown): Uint8Array {
    checkMessage(type, value, type.name);
    return toBinary(type, create(type, value as never));
  }
  return {
    schemaType: 'PROTOBUF',
    content: () => schemaOf(type.file, new Map(options.references?.map((one) => [one.name, one]))),
    encode: (value) => withOwnIndexes(encodeMessage(value)),
    async encoderOf(latest) {
      const { schema } = await client.getSchema(latest.id, { format: 'serialized' });
      const files = parseFiles(schema, await fetchReferences(client, latest, { format: 'serialized' }));
      const withIndexes = indexerOf(files.at(-1) as FileDescriptorProto, type, assumed);
      const registered = link(files, wellKnownFiles()).getMessage(type.typeName) as DescMessage;
      checkFieldTypes(type, registered);
      return (value) => {
        const bytes = encodeMessage(value);
        const [unknown] = checkWireTypes(registered, bytes);
        if (unknown === undefined) return withIndexes(bytes);
        throw new TypeError(`Invalid ${type.name}: the latest schema of ${latest.subject} has no field ${unknown[0]}`);
      };
    },
    async decoderOf(_, id, retry) {
      const { schema } = await client.getSchema(id, { ...retry, format: 'serialized' });
      const file = parseDescriptor(schema) ?? outlineOf(schema);
      return (payload) => {
        const [names, bytes] = splitPayload(file, payload);
        const name = selectName(names, assumed);
        if (name !== type.typeName) throw new Error(`expected a message of type ${type.typeName}, got ${name}`);
        checkWireTypes(type, bytes);
        return fromBinary(type, bytes);
      };
    },
  };

  /** Registers or looks up the file's imports, and adds them to `known`. */
  async function schemaOf(file: DescFile, known: Map<string, SchemaReference>): Promise<Schema> {
    const references: SchemaReference[] = [];
    for (const imported of file.dependencies) {
      const { name } = imported.proto;
      if (!known.has(name) && !builtIn.test(name)) {
        const version = await versionOf(client, name, await schemaOf(imported, known), options);
        known.set(name, { name, subject: name, version });
      }
      if (known.has(name)) references.push(known.get(name) as SchemaReference);
    }
    const schema = Buffer.from(toBinary(FileDescriptorProtoSchema, descriptorOf(file))).toString('base64');
    return { schemaType: 'PROTOBUF', schema, references };
  }
}

/** Registers an import only if it is missing, because that requires Write. A lookup requires Describe. */
async function versionOf(client: RegistryClient, subject: string, schema: Schema, options: SerdeOptions) {
  if (options.autoRegister !== false) {
    const found = await client.lookup(subject, schema).catch(undefinedFor(40401, 40403));
    if (found !== undefined) return found.version;
    await client.register(subject, schema);
  }
  return (await client.lookup(subject, schema)).version;
}

/** Returns a function that prefixes a message with the indexes of its type in `file`. */
function indexerOf(file: FileDescriptorProto, type: DescMessage, assumed: string | undefined) {
  const path = indexesByName(file).get(type.typeName);
  if (path === undefined) throw new TypeError(`The subject's schema has no message ${type.typeName}`);
  const indexes = encodeIndexes(path);
  return (message: Uint8Array): Buffer => {
    const payload = Buffer.concat([indexes, message]);
    // The producer rejects a record that a consumer would reject.
    if (type.parent !== undefined) selectName(splitPayload(file, payload)[0], assumed);
    return payload;
  };
}

/** Moves map entries behind the declared messages. Only then do the descriptor and its text have the same indexes. */
function descriptorOf(file: DescFile): FileDescriptorProto {
  const sort = ({ nestedType }: DescriptorProto): void =>
    nestedType.sort((a, b) => Number(isMapEntry(a)) - Number(isMapEntry(b))).forEach(sort);
  const descriptor = clone(FileDescriptorProtoSchema, file.proto);
  descriptor.messageType.forEach(sort);
  return descriptor;
}
