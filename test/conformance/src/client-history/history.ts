/** What the applications observed, and the checks that compare it with the final logs. */

export interface LogRecord {
  readonly partition: number;
  readonly offset: number;
  /** The record's value without its padding. It is unique in a run. */
  readonly name: string;
}

/** A send or a transaction, which writes all its records or none. */
export interface Write {
  readonly producer: string;
  readonly records: readonly Omit<LogRecord, 'offset'>[];
  readonly outcome: 'written' | 'failed' | 'unknown';
  /** The acknowledged offset of the first record, if all records went to one partition. */
  readonly baseOffset?: number;
}

export type GroupEvent =
  | ({ readonly kind: 'delivered' | 'processed' } & LogRecord)
  | ({ readonly kind: 'committed' } & Omit<LogRecord, 'name'>);

/** Yields the producers' violations. Each producer's writes must be in the order in which it started them. */
export function* checkWrites(log: readonly LogRecord[], writes: readonly Write[]): Generator<string> {
  const byName = Map.groupBy(log, ({ name }) => name);
  const sent = new Set(writes.flatMap(({ records }) => records.map(({ name }) => name)));
  for (const [name, stored] of byName) {
    if (stored.length > 1) yield `duplicate: ${name}`;
    if (!sent.has(name)) yield `never sent: ${name}`;
  }
  const latestOffsets = new Map<string, number>();
  for (const { producer, records, outcome, baseOffset } of writes) {
    const isAnyStored = records.some(({ name }) => byName.has(name));
    for (const [index, { name, partition }] of records.entries()) {
      const stored = byName.get(name)?.[0];
      if (stored === undefined) {
        if (outcome === 'written') yield `acknowledged but missing: ${name}`;
        else if (isAnyStored) yield `not atomic: ${name}`;
        continue;
      }
      if (outcome === 'failed') yield `failed but stored: ${name}`;
      const offset = baseOffset === undefined ? stored.offset : baseOffset + index;
      if (stored.partition !== partition || stored.offset !== offset) yield `wrong offset: ${name}`;
      const key = `${producer} ${partition}`;
      if (stored.offset < (latestOffsets.get(key) ?? -1)) yield `reordered: ${name}`;
      latestOffsets.set(key, stored.offset);
    }
  }
}

/** Yields a group's violations of at-least-once delivery in order. `log` has only committed records. */
export function* checkGroup(log: readonly LogRecord[], events: readonly GroupEvent[]): Generator<string> {
  const names = new Map(log.map(({ partition, offset, name }) => [`${partition} ${offset}`, name]));
  const unprocessed = Map.groupBy(log, ({ partition }) => partition);
  for (const event of events) {
    const { partition, offset } = event;
    const remaining = unprocessed.get(partition) ?? [];
    const [next] = remaining;
    const isAhead = next !== undefined && offset > next.offset;
    if (event.kind === 'committed') {
      if (isAhead) yield `committed before processing: ${next.name}`;
    } else if (event.kind === 'processed') {
      if (offset === next?.offset) remaining.shift();
    } else if (names.get(`${partition} ${offset}`) !== event.name) {
      yield `aborted or unknown record delivered: ${event.name}`;
    } else if (isAhead) {
      yield `skipped: ${next.name}`;
    }
  }
  for (const [next] of unprocessed.values()) if (next !== undefined) yield `not processed: ${next.name}`;
}

/** Yields a violation for each partition of `copy` that does not have exactly the records of `log`, in order. */
export function* checkCopy(log: readonly LogRecord[], copy: readonly LogRecord[]): Generator<string> {
  for (const [partition, originals] of Map.groupBy(log, (record) => record.partition)) {
    const copied = copy.filter((record) => record.partition === partition);
    const at = copied.findIndex(({ name }, index) => originals[index]?.name !== name);
    if (at >= 0) yield `not copied exactly once: ${copied[at]?.name} instead of ${originals[at]?.name ?? 'the end'}`;
    else if (copied.length < originals.length) yield `not copied yet: ${originals[copied.length]?.name}`;
  }
}
