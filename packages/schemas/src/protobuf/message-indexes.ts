/** The message indexes that precede a Protobuf payload. They are the path to its message type in the schema. */
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';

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

/**
 * Splits a payload into the names that its message type may have, the likeliest first, and the message's bytes.
 * Without a file, the names are undefined.
 */
export function splitPayload(file: FileDescriptorProto | undefined, payload: Buffer): [string[] | undefined, Buffer] {
  const reader = new BinaryReader(payload);
  try {
    const count = reader.sint32();
    if (count < 0 || count > maxDepth) throw new RangeError(`invalid index count ${count}`);
    const indexes = count === 0 ? [0] : Array.from({ length: count }, () => reader.sint32());
    const names = file && namesAt(file.messageType, prefixOf(file), indexes);
    if (names?.length === 0) throw new RangeError(`no message has the indexes ${indexes.join()}`);
    return [names, payload.subarray(reader.pos)];
  } catch (cause) {
    const text = 'invalid message indexes. The producer may omit them, as @kafkajs/confluent-schema-registry does';
    throw new Error(text, { cause });
  }
}

/**
 * An index is ambiguous among siblings that include map entries. Confluent's Python serializer counts the entries, its
 * Node serializer does not, and a registry may reorder them.
 */
function namesAt(siblings: readonly DescriptorProto[], prefix: string, [index = 0, ...rest]: number[]): string[] {
  const counted = siblings[index];
  if (counted === undefined) return [];
  const declared = siblings.filter((one) => !isMapEntry(one));
  const others = declared.length < siblings.length ? [declared[index] ?? counted, ...declared] : [];
  return [...new Set([counted, ...others])].flatMap((message) => {
    if (isMapEntry(message)) return [];
    return rest.length === 0 ? prefix + message.name : namesAt(message.nestedType, `${prefix}${message.name}.`, rest);
  });
}

export const isMapEntry = ({ options }: DescriptorProto): boolean => options?.mapEntry === true;

const prefixOf = (file: FileDescriptorProto): string => (file.package === '' ? '' : `${file.package}.`);
