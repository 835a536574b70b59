/** How far somebody has read a topic, as the id of an event has it: `0:12,1:7`, the next offset of each partition. */

/** It comes back in a header, and those are limited. */
const mostCharacters = 4000;

/** Undefined for a topic with so many partitions that it would be too long. */
export function placesText(places: ReadonlyMap<number, number>): string | undefined {
  const text = Array.from(places, ([partition, offset]) => `${partition}:${offset}`).join(',');
  return text.length > mostCharacters ? undefined : text;
}

/** What is no place in it is left out. */
export function placesIn(text: string): Map<number, number> {
  const found = text.matchAll(/(?<=^|,)(\d{1,10}):(\d{1,15})(?=,|$)/g);
  return new Map(Array.from(found, ([, partition, offset]) => [Number(partition), Number(offset)]));
}
