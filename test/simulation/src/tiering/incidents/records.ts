/**
 * The workload and the oracle of a run with incidents. An incident may lose acknowledged records, so the oracle
 * requires only those that were acknowledged before the backup checkpoint. It sees the cluster as a client does.
 */
import { KafkaError, routeTo, type Kafka } from '@tidelog/client';
import { coordinatorPartition, must, type Millis } from '@tidelog/base';
import { ErrorCode, OffsetCommit } from '@tidelog/protocol';
import { Violation } from '../../violation.ts';
import type { Application } from '../../workload/application.ts';

/** `transfers` is written in transactions, `results` before each offset commit, and `state` is compacted. */
export const topics = ['transfers', 'results', 'state'] as const;
export const partitions = [0, 1, 2];
/** transaction.state.log.num.partitions */
export const coordinatorCount = 2;
const group = 'workers';

export interface SentRecord {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  /** Unique, except that all records of a transaction have the same value. */
  readonly value: string;
  readonly offset: number;
}

export interface Content {
  readonly records: readonly SentRecord[];
  /** The value of the last result that was acknowledged before the group's committed offset. */
  readonly committedResult: string | undefined;
}

/** What a recovery promises. The times are virtual times. */
export interface Guarantee {
  readonly consistentAt: Millis;
  /** Nothing that was sent after this time is present. */
  readonly at?: Millis | undefined;
  readonly isConsistent: boolean;
  /**
   * If set, a transaction committed after the backup checkpoint keeps the records that it had written by then, unless
   * this returns true.
   */
  readonly exemptsCommit?: (commit: Commit) => boolean;
  /** Selects the records that the recovery covers. Defaults to all. */
  readonly covers?: (record: SentRecord) => boolean;
}

interface Commit {
  readonly transactionalId: string;
  /** The partition of __transaction_state. */
  readonly coordinator: number;
  readonly sentAt: Millis;
  readonly acknowledgedAt: Millis;
}

interface Acknowledged {
  readonly record: SentRecord;
  readonly time: Millis;
  /** For a transactional record, the time of its write and its commit. */
  readonly writtenAt?: Millis;
  readonly commit?: Commit;
}

export class Records {
  #acknowledged: Acknowledged[] = [];
  /** When each value was sent, since the last incident. */
  readonly #sentAt = new Map<string, Millis>();
  readonly #aborted = new Set<string>();
  #commits: { readonly value: string; readonly time: Millis }[] = [];
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** True if a transaction and an offset have been committed since the last incident. */
  get hasProgress(): boolean {
    return (
      this.#commits.length > 0 &&
      this.#acknowledged.some(({ record, time }) => time > 0 && record.topic === 'transfers')
    );
  }

  /** Writes until the application is killed. A loop ends at its first error, which an incident can always cause. */
  async write(application: Application): Promise<void> {
    const loops = [this.#transfer(application, 'a'), this.#transfer(application, 'b'), this.#work(application)];
    await Promise.all(loops.map((loop) => loop.catch(onlyKafkaErrors)));
  }

  check({ records, committedResult }: Content, guarantee: Guarantee): void {
    const { consistentAt, at = Infinity, isConsistent, covers = () => true, exemptsCommit } = guarantee;
    for (const [value, parts] of Map.groupBy(records, (record) => record.value)) {
      const fail = (invariant: string): never => {
        throw new Violation(invariant, parts.map(describe).join(', '));
      };
      if (this.#aborted.has(value)) fail('aborted transaction read');
      if ((this.#sentAt.get(value) ?? 0) > at) fail('restored record is too new');
      const isSplit = parts[0]?.topic === 'transfers' && parts.length !== partitions.length;
      if (isConsistent && isSplit && this.#sentAt.has(value)) fail('transaction restored in part');
    }
    const present = new Set(records.map(describe));
    const lastOffsets = new Map(
      records.flatMap(({ topic, key, offset }) => (topic === 'state' ? [[key, offset]] : [])),
    );
    for (const { record, time, writtenAt = time, commit: decision } of this.#acknowledged) {
      const isOverwritten = record.topic === 'state' && (lastOffsets.get(record.key) ?? -1) > record.offset;
      if (!covers(record) || isOverwritten || present.has(describe(record))) continue;
      if (writtenAt < consistentAt && time >= consistentAt && exemptsCommit?.(must(decision)) === false)
        throw new Violation('committed transaction aborted', describe(record));
      if (time >= consistentAt) continue;
      const detail = `${describe(record)} was acknowledged at ${time}, and the backup checkpoint is ${consistentAt}`;
      throw new Violation('restore lost records', detail);
    }
    if (guarantee.covers === undefined) this.#checkGroup({ records, committedResult }, guarantee);
  }

  /** Returns the acknowledged commit of the record at this offset, if it is from after the last incident. */
  commitOf(topic: string, partition: number, offset: number): Commit | undefined {
    return this.#acknowledged.find(
      ({ record }) => record.topic === topic && record.partition === partition && record.offset === offset,
    )?.commit;
  }

  /** Makes the content after a recovery the base of later checks. */
  continueFrom({ records }: Content): void {
    this.#acknowledged = records.map((record) => ({ record, time: 0 }));
    this.#commits = [];
    this.#sentAt.clear();
  }

  #checkGroup({ records, committedResult = '0' }: Content, { consistentAt, isConsistent }: Guarantee): void {
    const required = this.#commits.findLast(({ time }) => time < consistentAt)?.value ?? '0';
    if (Number(committedResult) < Number(required)) {
      throw new Violation('restore lost records', `the group has committed ${committedResult}, expected ${required}`);
    }
    if (isConsistent && this.#sentAt.has(committedResult) && !records.some(({ value }) => value === committedResult)) {
      throw new Violation('restored group skips work', `result ${committedResult} is committed but missing`);
    }
  }

  #nextValue({ now }: Application): string {
    const value = String(++this.#count);
    this.#sentAt.set(value, now);
    return value;
  }

  async #transfer(application: Application, id: string): Promise<void> {
    const { kafka, random, name } = application;
    const transactionalId = `${name}-${id}`;
    const coordinator = coordinatorPartition(transactionalId, coordinatorCount);
    const producer = kafka.producer({ transactionalId, transactionTimeoutMs: 5000 });
    for (;;) {
      await application.sleep(1000 * random.next() ** 3);
      const value = this.#nextValue(application);
      const written: { readonly record: SentRecord; readonly writtenAt: Millis }[] = [];
      if (random.next() < 0.2) this.#aborted.add(value);
      try {
        await producer.transaction(async (transaction) => {
          for (const partition of partitions) {
            const { offset } = await transaction.send('transfers', { partition, key: id, value });
            const record = { topic: 'transfers', partition, key: id, value, offset };
            written.push({ record, writtenAt: application.now });
          }
          await application.sleep(300 * random.next() ** 4);
          if (this.#aborted.has(value)) throw new DeliberateAbort();
        });
        const { now: time } = application;
        const decision = { transactionalId, coordinator, sentAt: must(written.at(-1)).writtenAt, acknowledgedAt: time };
        for (const one of written) this.#acknowledged.push({ ...one, time, commit: decision });
      } catch (error) {
        if (!(error instanceof DeliberateAbort)) throw error;
      }
    }
  }

  async #work(application: Application): Promise<void> {
    const { kafka, random } = application;
    const producer = kafka.producer();
    const send = async (topic: string, number: number): Promise<string> => {
      const message = { partition: number % partitions.length, key: `k${number}`, value: this.#nextValue(application) };
      const { offset } = await producer.send(topic, message);
      this.#acknowledged.push({ record: { ...message, topic, offset }, time: application.now });
      return message.value;
    };
    for (;;) {
      await application.sleep(1000 * random.next() ** 3);
      await send('state', Math.floor(200 * random.next() ** 4));
      const value = await send('results', random.below(partitions.length));
      if (await commit(kafka, value)) this.#commits.push({ value, time: application.now });
    }
  }
}

/** Reads the committed records of the topics, and the group's last commit. */
export async function readContent(kafka: Kafka, names: readonly string[] = topics): Promise<Content> {
  const consumer = kafka.consumer({ topics: names, stopAtEnd: true, isolation: 'read_committed' });
  const records = await Array.fromAsync(consumer, ({ topic, partition, key, value, offset }) => {
    return { topic, partition, offset, key: String(key), value: String(value) };
  });
  const offsets = await kafka.admin.listConsumerGroupOffsets([group]);
  return { records, committedResult: offsets[group]?.['state']?.[0]?.metadata ?? undefined };
}

/** Commits an offset whose metadata names a result. Returns false if the commit was rejected. */
async function commit({ cluster }: Kafka, result: string): Promise<boolean> {
  const { topicId } = await cluster.topicMetadata('state');
  const offset = { partitionIndex: 0, committedOffset: 0, committedMetadata: result };
  const request = { groupId: group, memberId: '', topics: [{ name: 'state', topicId, partitions: [offset] }] };
  const response = await cluster.request(routeTo.groupCoordinator(group), OffsetCommit, request);
  return response.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE;
}

class DeliberateAbort extends Error {}

export function onlyKafkaErrors(error: unknown): void {
  if (!(error instanceof KafkaError)) throw error;
}

function describe({ topic, partition, offset, value }: SentRecord): string {
  return `${value} at offset ${offset} of ${topic}-${partition}`;
}
