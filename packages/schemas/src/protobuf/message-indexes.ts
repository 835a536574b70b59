/** The message indexes that precede a Protobuf payload. They are the path to its message type in the schema. */
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import {
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as Type,
  type DescriptorProto,
  type FieldDescriptorProto,
  type FileDescriptorProto,
} from '@bufbuild/protobuf/wkt';
import { hasWireType } from './wire-types.ts';

const maxDepth = 100;

/** Returns the indexes of the file's declared messages by their full names, in the order of declaration. */
export function indexesByName(file: FileDescriptorProto): Map<string, number[]> {
  const found = new Map<string, number[]>();
  function visit(messages: readonly DescriptorProto[], prefix: string, path: readonly number[]): void {
    for (const [index, message] of messages.entries()) {
      if (!isMapEntry(message)) found.set(prefix + message.name, [...path, index]);
      visit(message.nestedType, `${prefix}${message.name}.`, [...path, index]);
    }
  }
  visit(file.messageType, prefixOf(file), []);
  return found;
}

/** Encodes the count and the indexes as zigzag varints. A count of zero stands for the first message. */
export function encodeIndexes(indexes: readonly number[]): Uint8Array {
  const values = indexes.length === 1 && indexes[0] === 0 ? [0] : [indexes.length, ...indexes];
  return values.reduce((writer, value) => writer.sint32(value), new BinaryWriter()).finish();
}

/** Returns the only name among those from `splitPayload`, or the assumed one. Throws rather than guess. */
export function selectName(names: readonly string[], assumed: string | undefined): string {
  const name = names.find((one) => names.length === 1 || one === assumed);
  if (name !== undefined) return name;
  throw new TypeError(
    `the message may be ${names.join(' or ')}, because serializers disagree on the index of a nested message next ` +
      'to a map. Use a top-level message, or state the type with assumeType or --value-message',
  );
}

/** Splits a payload into the names that its message type may have, and the message's bytes. */
export function splitPayload(file: FileDescriptorProto, payload: Buffer): [string[], Buffer] {
  const reader = new BinaryReader(payload);
  try {
    const count = reader.sint32();
    if (count < 0 || count > maxDepth) throw new RangeError(`invalid index count ${count}`);
    const indexes = count === 0 ? [0] : Array.from({ length: count }, () => reader.sint32());
    const bytes = payload.subarray(reader.pos);
    const candidates = messagesAt(file.messageType, prefixOf(file), indexes);
    if (candidates.length === 0) throw new RangeError(`no message has the indexes ${indexes.join()}`);
    const fitting = candidates.length === 1 ? [] : candidates.filter(({ message }) => declaresAll(message, bytes));
    return [(fitting.length > 0 ? fitting : candidates).map(({ name }) => name), bytes];
  } catch (cause) {
    const text = 'invalid message indexes. The producer may omit them, as @kafkajs/confluent-schema-registry does';
    throw new Error(text, { cause });
  }
}

interface Candidate {
  readonly name: string;
  readonly message: DescriptorProto;
}

/**
 * An index is ambiguous among siblings that include map entries. Confluent's Python serializer counts the entries
 * before the message, its Node serializer does not, and the registry may have moved them to the end.
 */
function messagesAt(siblings: readonly DescriptorProto[], prefix: string, [index = 0, ...rest]: number[]): Candidate[] {
  const counted = siblings[index];
  if (counted === undefined) return [];
  const declared = siblings.filter((one) => !isMapEntry(one));
  if (rest.length === 0 && declared.length === siblings.length)
    return [{ name: prefix + counted.name, message: counted }];
  const others = declared.slice(Math.max(0, index - (siblings.length - declared.length)), index + 1).reverse();
  return [...new Set([counted, ...others])].flatMap((message) => {
    if (isMapEntry(message)) return [];
    const name = prefix + message.name;
    return rest.length === 0 ? { name, message } : messagesAt(message.nestedType, `${name}.`, rest);
  });
}

/** Returns true if the message declares each field of the payload, with the wire type that it has there. */
function declaresAll({ field: fields }: DescriptorProto, bytes: Buffer): boolean {
  try {
    for (const reader = new BinaryReader(bytes); reader.pos < reader.len;) {
      const [number, wireType] = reader.tag();
      if (!fields.some((field) => field.number === number && fits(field, wireType))) return false;
      reader.skip(wireType, number);
    }
    return true;
  } catch {
    return false;
  }
}

function fits(field: FieldDescriptorProto, wireType: WireType): boolean {
  // Confluent's descriptors can lack the type of a field that has a type name.
  if (!Object.hasOwn(field, 'type')) return true;
  // With editions, a feature can encode a message as a group.
  const type = field.type === Type.MESSAGE && wireType === WireType.StartGroup ? Type.GROUP : field.type;
  return hasWireType(type, field.label === Label.REPEATED, wireType);
}

export const isMapEntry = ({ options }: DescriptorProto): boolean => options?.mapEntry === true;

const prefixOf = (file: FileDescriptorProto): string => (file.package === '' ? '' : `${file.package}.`);
