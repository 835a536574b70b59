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

/** Returns undefined if the record has no error header of a known format. */
export function deadLetterOf(header: HeaderLookup): DeadLetter | undefined {
  for (const { prefix, error: errorHeader } of formats) {
    const error = header(errorHeader);
    if (typeof error === 'string')
      return { error, replayTopic: `${header(`${prefix}topic`)}.${header(`${prefix}group`)}.replay` };
  }
  return undefined;
}

/** Returns the existing replay topic for the dead letters among the records, unless they belong to several. */
export function suggestReplayTopic(
  source: string,
  records: readonly Partial<DeadLetter>[],
  existing: readonly string[],
): string | undefined {
  const ofGroups = new Set(records.flatMap(({ replayTopic }) => replayTopic ?? []));
  const candidates = [source.replace(/\.failed$/, '.replay'), ...(ofGroups.size === 1 ? ofGroups : [])];
  return candidates.find((name) => name !== source && existing.includes(name));
}

/** Returns the noun for a selection: `dead letter` if every record has a header of a known format. */
export function replayNoun(records: readonly { readonly isLetter: boolean }[]): string {
  return records.length > 0 && records.every(({ isLetter }) => isLetter) ? 'dead letter' : 'record';
}

const maxErrorLength = 200;

/** Shortens an error to one line. Its own first line can be empty, or only the bracket of formatted JSON. */
export const errorLine = (error: string): string => error.replaceAll(/\s+/g, ' ').trim().slice(0, maxErrorLength);

/** Returns each distinct error, shortened to one line, with its count, most frequent first. */
export function countErrors(items: readonly { readonly error?: string }[]): { error: string; count: number }[] {
  const groups = Map.groupBy(
    items.flatMap(({ error }) => error ?? []),
    errorLine,
  );
  return Array.from(groups, ([error, { length }]) => ({ error, count: length })).sort((a, b) => b.count - a.count);
}

export const originalsRemainText =
  'The originals remain in their topic, so another replay after this one has ended would copy them again.';

export const atLeastOnceText =
  'This replay is at least once: after a failure, some records can be copied twice, and its position is not stored. ' +
  'To copy each record once, you need Write on the transactional IDs, and Read and Delete on the groups, with the ' +
  'prefix tidelog-replay-.';

/** Returns the warning for a replay into a topic with this `cleanup.policy`, which is undefined if it is unreadable. */
export function compactionWarning(target: string, policy: string | null | undefined): string | undefined {
  const effect = 'replaces the current value of its key, even a newer one, and a record without a key is rejected';
  if (typeof policy !== 'string')
    return `Cannot read the cleanup.policy of ${target}. If it is compacted, each copy ${effect}.`;
  return policy.includes('compact') ? `Topic ${target} is compacted. Each copy ${effect}.` : undefined;
}
