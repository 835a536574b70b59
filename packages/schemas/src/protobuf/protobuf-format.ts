/** The typed Protobuf format. */
import { clone, create, fromBinary, toBinary, type DescFile, type DescMessage } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, type DescriptorProto, type FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import type { RegistryClient } from '../registry-client.ts';
import type { Schema, SchemaReference } from '../resources.ts';
import type { Format, SerdeOptions } from '../typed-serde.ts';
import { checkMessage } from './check-message.ts';
import { outlineOf, parseDescriptor } from './descriptors.ts';
import type { ProtobufSchema } from './inference.ts';
import { encodeIndexes, indexesByName, isMapEntry, selectName, splitPayload } from './message-indexes.ts';
import { checkWireTypes } from './wire-types.ts';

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
  const ownFile = descriptorOf(type.file);
  const indexes = encodeIndexes(indexesByName(ownFile).get(type.typeName) ?? []);
  const assumed = options.assumeType === true ? type.typeName : undefined;
  return {
    schemaType: 'PROTOBUF',
    content: () => schemaOf(type.file, new Map(options.references?.map((one) => [one.name, one]))),
    encode(value) {
      checkMessage(type, value, type.name);
      const payload = Buffer.concat([indexes, toBinary(type, create(type, value as never))]);
      // The producer rejects a record that a consumer would reject.
      if (type.parent !== undefined) selectName(splitPayload(ownFile, payload)[0], assumed);
      return payload;
    },
    async decoderOf(_, id) {
      const { schema } = await client.getSchema(id, { format: 'serialized' });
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

/** Moves map entries behind the declared messages. Only then do the descriptor and its text have the same indexes. */
function descriptorOf(file: DescFile): FileDescriptorProto {
  const sort = ({ nestedType }: DescriptorProto): void =>
    nestedType.sort((a, b) => Number(isMapEntry(a)) - Number(isMapEntry(b))).forEach(sort);
  const descriptor = clone(FileDescriptorProtoSchema, file.proto);
  descriptor.messageType.forEach(sort);
  return descriptor;
}
