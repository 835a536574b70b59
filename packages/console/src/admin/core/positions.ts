/** Encodes the next offset of each partition as the ID of a server-sent event, for example `0:12,1:7`. */

/**
 * The maximum length of an event ID. The client sends the ID back in the Last-Event-ID header, whose size is limited.
 */
const maxLength = 4000;

/** Returns the event ID, or undefined if the topic has too many partitions for it to fit. */
export function encodePositions(positions: ReadonlyMap<number, number>): string | undefined {
  const text = Array.from(positions, ([partition, offset]) => `${partition}:${offset}`).join(',');
  return text.length > maxLength ? undefined : text;
}

/** Parses an event ID, ignoring malformed entries. */
export function decodePositions(text: string): Map<number, number> {
  const found = text.matchAll(/(?<=^|,)(\d{1,10}):(\d{1,15})(?=,|$)/g);
  return new Map(Array.from(found, ([, partition, offset]) => [Number(partition), Number(offset)]));
}
