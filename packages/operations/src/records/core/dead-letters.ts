/**
 * The headers of dead letters, as the client's consumer, a share group, Spring Kafka and Kafka Connect write them. The
 * console's page imports this file, so it must not use Node.js.
 */
const formats = [
  { prefix: 'dead-letter-', error: 'dead-letter-error' },
  { prefix: '__dlq.errors.', error: '__dlq.errors.message' },
  { prefix: 'kafka_dlt-', error: 'kafka_dlt-exception-message' },
  { prefix: '__connect.errors.', error: '__connect.errors.exception.message' },
] as const;

/** Returns the text of the last header with this name. */
export type HeaderLookup = (name: string) => string | null | undefined;

export interface DeadLetter {
  readonly error: string;
  /** The replay topic of the letter's group, as docs/develop/building-a-service.md names it. */
  readonly replayTopic: string;
}

export const isDeadLetterHeader = (name: string): boolean => formats.some(({ prefix }) => name.startsWith(prefix));

/** Returns undefined if the record is not a dead letter. */
export function deadLetterOf(header: HeaderLookup): DeadLetter | undefined {
  for (const { prefix, error: errorHeader } of formats) {
    const error = header(errorHeader);
    if (typeof error === 'string')
      return { error, replayTopic: `${header(`${prefix}topic`)}.${header(`${prefix}group`)}.replay` };
  }
  return undefined;
}

/** Returns the existing replay topic for these letters, unless they belong to several. */
export function suggestReplayTopic(
  source: string,
  letters: readonly DeadLetter[],
  existing: readonly string[],
): string | undefined {
  const ofGroups = new Set(letters.map(({ replayTopic }) => replayTopic));
  const candidates = [source.replace(/\.failed$/, '.replay'), ...(ofGroups.size === 1 ? ofGroups : [])];
  return candidates.find((name) => name !== source && existing.includes(name));
}

const maxErrorLength = 200;

/** Shortens an error to one line. Its own first line can be empty, or only the bracket of formatted JSON. */
export const errorLine = (error: string): string => error.replaceAll(/\s+/g, ' ').trim().slice(0, maxErrorLength);

/** Returns each distinct error, shortened to one line, with its count, most frequent first. */
export function countErrors(items: readonly { readonly error: string }[]): { error: string; count: number }[] {
  const groups = Map.groupBy(items, ({ error }) => errorLine(error));
  return Array.from(groups, ([error, { length }]) => ({ error, count: length })).sort((a, b) => b.count - a.count);
}

export const lettersRemainText =
  'The dead letters remain in their topic, and no offsets are committed, so another replay would copy them again.';
