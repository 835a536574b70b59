/**
 * Checks the history of a chaos run for anomalies, named as in Jepsen's Kafka checker. An idempotent producer sends
 * sequence numbers as values, once each and in order, and each partition is a totally ordered log. A second producer
 * sends records that the brokers must reject.
 *
 *    lost-write            an acknowledged record is missing
 *    undelivered           the producer failed a send, although all faults ended long before its timeout
 *    duplicate             one value appears at two offsets
 *    inconsistent-offsets  one offset has two values, or a replica lacks a record
 *    nonmonotonic          a consumer saw offsets or values decrease
 *    poll-skip             a consumer skipped records between two that it received
 *    unseen                a record was consumed during the run but is missing at the end
 *    phantom               a record was never sent, or is stored on a replica but never served
 *    G1a                   a rejected record was read (aborted read)
 */
export interface Observed {
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

export interface Acknowledged {
  readonly partition: number;
  readonly offset: number;
}

export interface History {
  /**
   * True if the producer reported every record as delivered. Every sequence number below `sent` must then be in the
   * log.
   */
  readonly allDelivered: boolean;
  readonly sent: number;
  readonly acknowledged: readonly Acknowledged[];
  /** Records consumed while faults were being injected, in the order received. */
  readonly during: readonly Observed[];
  /** All records, as consumed at the end of the run. */
  readonly final: readonly Observed[];
  /** All records in each replica's segment files, by node ID. */
  readonly replicas: ReadonlyMap<number, readonly Observed[]>;
}

export const anomalies = [
  'lost-write',
  'undelivered',
  'duplicate',
  'inconsistent-offsets',
  'nonmonotonic',
  'poll-skip',
  'unseen',
  'phantom',
  'G1a',
] as const;

export type Anomaly = (typeof anomalies)[number];

/** Prefix of the values of records that the brokers must reject. */
export const rejectedPrefix = 'rejected-';

export interface Finding {
  readonly anomaly: Anomaly;
  readonly detail: string;
}

const positionOf = ({ partition, offset }: Acknowledged): string => `${partition}@${offset}`;

export function check(history: History): Finding[] {
  return [
    ...lostAndRepeated(history),
    ...nonmonotonic(history),
    ...skipped(history),
    ...inconsistent(history),
    ...unseen(history),
    ...rejectedAndRead(history),
  ];
}

function lostAndRepeated({ acknowledged, final, sent, allDelivered }: History): Finding[] {
  const found: Finding[] = [];
  const positions = new Map(final.map((record) => [positionOf(record), record.value]));
  for (const position of acknowledged) {
    if (!positions.has(positionOf(position)))
      found.push({ anomaly: 'lost-write', detail: `acknowledged record ${positionOf(position)} is missing` });
  }
  const firstPosition = new Map<string, string>();
  for (const record of final) {
    const other = firstPosition.get(record.value);
    if (other === undefined) firstPosition.set(record.value, positionOf(record));
    else found.push({ anomaly: 'duplicate', detail: `${record.value} is at ${other} and at ${positionOf(record)}` });
    if (!(Number(record.value) < sent) && !wasRejected(record)) {
      found.push({ anomaly: 'phantom', detail: `${record.value} was never sent` });
    }
  }
  if (!allDelivered) {
    const detail = `${acknowledged.length} of ${sent} sent values were acknowledged before the producer ended`;
    found.push({ anomaly: 'undelivered', detail });
  }
  const due = allDelivered ? sent : 0;
  for (let n = 0; n < due; n++) {
    if (!firstPosition.has(String(n))) found.push({ anomaly: 'lost-write', detail: `delivered value ${n} is missing` });
  }
  return found;
}

/** Checks that values and offsets increase within each partition, since one producer sends increasing numbers. */
function nonmonotonic({ during, final }: History): Finding[] {
  const found: Finding[] = [];
  for (const [name, records] of [
    ['during', during],
    ['final', final],
  ] as const) {
    const last = new Map<number, Observed>();
    for (const record of records) {
      const before = last.get(record.partition);
      if (before !== undefined && record.offset <= before.offset) {
        const detail = `${name}: ${positionOf(record)} was read after ${positionOf(before)}`;
        found.push({ anomaly: 'nonmonotonic', detail });
      } else if (before !== undefined && Number(record.value) <= Number(before.value)) {
        const detail = `${name}: ${record.value} at ${positionOf(record)} follows ${before.value}`;
        found.push({ anomaly: 'nonmonotonic', detail });
      }
      last.set(record.partition, record);
    }
  }
  return found;
}

/**
 * Checks for gaps in the consumed records. The consumer starts at the first offset and is never reassigned, so it must
 * have received every record before its last position.
 */
function skipped({ during, final }: History): Finding[] {
  const found: Finding[] = [];
  for (const [partition, present] of Map.groupBy(final, (record) => record.partition)) {
    const read = during.filter((record) => record.partition === partition).map(({ offset }) => offset);
    const given = new Set(read);
    const last = read.reduce((highest, offset) => Math.max(highest, offset), -1);
    const missed = present.filter(({ offset }) => offset < last && !given.has(offset));
    const [first] = missed;
    if (first === undefined) continue;
    const detail = `the live consumer reached ${partition}@${last} but skipped ${missed.length} records`;
    found.push({ anomaly: 'poll-skip', detail: `${detail}, the first at ${positionOf(first)}` });
  }
  return found;
}

/** Checks that the live consumer and every replica agree with the final read. */
function inconsistent({ during, final, replicas }: History): Finding[] {
  const found: Finding[] = [];
  const truth = new Map(final.map((record) => [positionOf(record), record.value]));
  const compare = (source: string, records: readonly Observed[]): void => {
    for (const record of records) {
      const value = truth.get(positionOf(record));
      if (value === undefined || value === record.value) continue;
      const detail = `${positionOf(record)} is ${value}, but ${source} has ${record.value}`;
      found.push({ anomaly: 'inconsistent-offsets', detail });
    }
  };
  compare('the live consumer', during);
  for (const [node, records] of replicas) {
    compare(`replica ${node}`, records);
    const phantoms = records.filter((record) => !truth.has(positionOf(record)));
    const [unread] = phantoms;
    if (unread !== undefined) {
      const what = `${phantoms.length} records that are never served`;
      found.push({ anomaly: 'phantom', detail: `replica ${node} holds ${what}, the first at ${positionOf(unread)}` });
    }
    const present = new Set(records.map(positionOf));
    const missing = final.filter((record) => !present.has(positionOf(record)));
    const [first] = missing;
    if (first === undefined) continue;
    const detail = `replica ${node} lacks ${missing.length} records, the first at ${positionOf(first)}`;
    found.push({ anomaly: 'inconsistent-offsets', detail });
  }
  return found;
}

/** Checks for records that were consumed during the run but are missing from the final read. */
function unseen({ during, final }: History): Finding[] {
  const present = new Set(final.map(positionOf));
  return during
    .filter((record) => !present.has(positionOf(record)))
    .map((record) => ({
      anomaly: 'unseen',
      detail: `${positionOf(record)} was consumed during the run but is now missing`,
    }));
}

const wasRejected = ({ value }: Observed): boolean => value.startsWith(rejectedPrefix);

/** Checks that no rejected record was consumed or stored. */
function rejectedAndRead({ during, final, replicas }: History): Finding[] {
  const everywhere = [during, final, ...replicas.values()].flat().filter(wasRejected);
  const positions = new Map(everywhere.map((record) => [positionOf(record), record.value]));
  return [...positions].map(([position, value]) => {
    return { anomaly: 'G1a', detail: `rejected record ${value.slice(0, 20)} is stored at ${position}` };
  });
}
