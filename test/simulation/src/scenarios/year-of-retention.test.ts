/**
 * Compares the retained records of each cleanup policy with its settings, on every replica and for a year. A virtual
 * second stands for a day. A broker restarts every month.
 */
import { must, SeededRandom } from '@tidelog/base';
import type { Replica } from '@tidelog/broker';
import { recordsOf } from '@tidelog/protocol';
import { parseKey } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { readLocalBatches } from '../oracle/final-check.ts';
import { Application } from '../workload/application.ts';

const dayMs = 1000;
const retentionMs = 30 * dayMs;
const segmentMs = 7 * dayMs;
const maxLagMs = 7 * dayMs;
/** The intervals of the periodic checks and uploads. */
const checkMs = dayMs / 2;
/** Allows for a few of those intervals. */
const delayMs = 2 * dayMs;
/** The simulated clocks have an offset and drift. */
const clockErrorMs = dayMs;
const valueBytes = 500;
/** A year of writes does not reach the dirty ratio of a table with this many rows. */
const tableRows = 2000;

const topics = [
  { name: 'events', policy: 'delete', hasLimit: false },
  { name: 'table', policy: 'compact', hasLimit: false },
  { name: 'table-with-limit', policy: 'compact', hasLimit: true },
  { name: 'sessions', policy: 'compact,delete', hasLimit: false },
  { name: 'sessions-with-limit', policy: 'compact,delete', hasLimit: true },
] as const;
type Topic = (typeof topics)[number];

const overrides = {
  'log.retention.ms': String(retentionMs),
  'log.roll.ms': String(segmentMs),
  'log.cleaner.delete.retention.ms': String(dayMs),
  'log.cleaner.backoff.ms': String(checkMs),
  'log.retention.check.interval.ms': String(checkMs),
  'log.initial.task.delay.ms': '0',
  'log.local.retention.bytes': '-2',
  'remote.segment.max.age.ms': String(checkMs),
  'remote.upload.check.interval.ms': String(checkMs),
  'remote.compacted.upload.interval.ms': String(checkMs),
};

interface Entry {
  readonly key: string;
  readonly value: string | null;
}

interface Sent extends Entry {
  readonly offset: number;
  readonly sentAt: number;
}

class Year {
  readonly cluster: SimCluster;
  readonly #application: Application;
  readonly #producer;
  readonly #sent = new Map<Topic, Sent[]>(topics.map((topic) => [topic, []]));
  /** The size of all uploaded segments, by topic ID. */
  readonly #uploadedBytes = new Map<string, number>();

  constructor({ hasBackup }: { readonly hasBackup: boolean }) {
    const random = new SeededRandom(1);
    const settings = { ...pickSettings(random), ...withoutOptionalFeatures, brokers: 3, tiering: hasBackup, overrides };
    this.cluster = new SimCluster({ random, settings, onLine: () => undefined });
    this.#application = new Application({ cluster: this.cluster, random, name: 'producer', number: 1 });
    this.#producer = this.#application.kafka.producer({ compression: 'none' });
    this.cluster.objectStore?.beforeWrite.add(({ key, content }) => {
      const object = parseKey(key);
      if (object?.kind !== 'segment' || content === undefined) return;
      this.#uploadedBytes.set(object.topicId, (this.#uploadedBytes.get(object.topicId) ?? 0) + content.length);
    });
  }

  async start(): Promise<void> {
    for (const node of this.cluster.nodes) node.start();
    await this.wait(10 * dayMs);
    for (const { name, policy, hasLimit } of topics) {
      const config = { 'cleanup.policy': policy, ...(hasLimit && { 'max.compaction.lag.ms': maxLagMs }) };
      const topic = { partitions: 1, replicationFactor: 3, config };
      await this.#run(() => this.#application.kafka.admin.createTopics({ [name]: topic }));
    }
  }

  async wait(ms: number): Promise<void> {
    await this.cluster.runUntil(() => false, ms);
    expect(this.cluster.violation).toBeUndefined();
  }

  /** Sends the entries to each of the topics. */
  send(entries: readonly Entry[], to: readonly Topic[] = topics): Promise<void> {
    const sendOne = async (topic: Topic, entry: Entry): Promise<void> => {
      const sentAt = this.cluster.scheduler.now;
      const { offset } = await this.#producer.send(topic.name, entry);
      this.#sent.get(topic)?.push({ ...entry, offset, sentAt });
    };
    return this.#run(() => Promise.all(to.flatMap((topic) => entries.map((entry) => sendOne(topic, entry)))));
  }

  /** Restarts a broker, and waits until it has caught up. */
  async restart(index: number): Promise<void> {
    const node = must(this.cluster.nodes[index]);
    node.stop(30_000, () => node.start());
    await this.wait(dayMs);
    const isInSync = (topic: Topic): boolean =>
      this.replicasOf(topic).filter(({ inSyncReplicas }) => inSyncReplicas.length === 3).length === 3;
    expect(await this.cluster.runUntil(() => node.state === 'up' && topics.every(isInSync), 60_000)).toBe(true);
  }

  replicasOf({ name }: Topic): Replica[] {
    return this.cluster.nodes.flatMap(({ node }) => node?.broker?.broker.replicas.get(name, 0) ?? []);
  }

  sentTo(topic: Topic): readonly Sent[] {
    return must(this.#sent.get(topic));
  }

  async offsetsIn(replica: Replica): Promise<Set<number>> {
    const batches = await readLocalBatches(this.cluster, replica);
    const offsets = new Set(batches.flatMap(({ bytes }) => Array.from(recordsOf(bytes), ({ offset }) => offset)));
    // Only a topic without compaction has records that are in the bucket alone.
    const { logStartOffset, localLogStartOffset } = must(replica.log);
    for (let offset = logStartOffset; offset < localLogStartOffset; offset++) offsets.add(offset);
    return offsets;
  }

  /** Returns how many times the topic's values were uploaded, on average. */
  uploadsOf(topic: Topic): number {
    const { topicId } = must(this.replicasOf(topic)[0]);
    const bytes = this.sentTo(topic).reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    return (this.#uploadedBytes.get(topicId) ?? 0) / bytes;
  }

  async #run(task: () => Promise<unknown>): Promise<void> {
    let isDone = false;
    this.#application.spawn(async () => {
      await task();
      isDone = true;
    });
    await this.cluster.runUntil(() => isDone, 60_000);
    expect([this.cluster.violation, isDone]).toEqual([undefined, true]);
  }
}

/** Returns the reason why a record may not be present or missing at this time, or undefined if it may. */
function problemOf(
  { policy, hasLimit }: Topic,
  record: { readonly isPresent: boolean; readonly ageMs: number; readonly supersededMs: number | undefined },
  { hasBackup }: { readonly hasBackup: boolean },
): string | undefined {
  const { isPresent, ageMs, supersededMs } = record;
  const expires = policy.includes('delete');
  const compacts = policy.includes('compact');
  if (!isPresent) {
    const isExplained = (expires && ageMs > retentionMs - clockErrorMs) || (compacts && supersededMs !== undefined);
    return isExplained ? undefined : 'is missing';
  }
  const spanMs = (hasBackup ? dayMs : segmentMs) + (compacts ? retentionMs / 10 : 0);
  if (expires && ageMs > retentionMs + spanMs + delayMs) return 'has outlived retention.ms';
  // A follower of a tiered topic can need twice the lag.
  const deadlineMs = (hasBackup ? 2 : 1) * maxLagMs + delayMs;
  return hasLimit && (supersededMs ?? 0) > deadlineMs ? 'has outlived max.compaction.lag.ms' : undefined;
}

async function expectRetainedAsConfigured(year: Year, options: { readonly hasBackup: boolean }): Promise<void> {
  for (const topic of topics) {
    for (const replica of year.replicasOf(topic)) {
      const offsets = await year.offsetsIn(replica);
      const { now } = year.cluster.scheduler;
      const successors = new Map<string, Sent>();
      for (const sent of year.sentTo(topic).toReversed()) {
        const successor = successors.get(sent.key);
        successors.set(sent.key, sent);
        if (sent.value === null) continue;
        const isPresent = offsets.has(sent.offset);
        const record = { isPresent, ageMs: now - sent.sentAt, supersededMs: successor && now - successor.sentAt };
        const isRevived = isPresent && successor !== undefined && !offsets.has(successor.offset);
        const problem = isRevived && successor.value === null ? 'is revived' : problemOf(topic, record, options);
        if (problem === undefined) continue;
        expect.fail(`${topic.name} on node ${replica.localId}: ${sent.key} ${problem}: ${JSON.stringify(record)}`);
      }
    }
  }
}

test.each([{ hasBackup: false }, { hasBackup: true }])(
  'a year of records: %o',
  { timeout: 600_000 },
  async (options) => {
    const [, table, tableWithLimit, sessions] = topics;
    const value = 'x'.repeat(valueBytes);
    const year = new Year(options);
    await year.start();
    const rows = Array.from({ length: tableRows }, (_, row) => ({ key: `row-${row}`, value }));
    await year.send(rows, [table]);

    const { scheduler } = year.cluster;
    const startedAt = scheduler.now;
    for (let day = 1; scheduler.now - startedAt < 365 * dayMs; day++) {
      const deleted = day % 5 === 0 ? [{ key: `new-${day - 3}`, value: null }] : [];
      await year.send([{ key: `new-${day}`, value }, { key: 'updated', value }, ...deleted]);
      await year.wait(dayMs);
      if (day % 30 === 0) await year.restart((day / 30) % 3);
      else if (day % 7 === 0 && day % 30 > 3) await expectRetainedAsConfigured(year, options);
    }

    // Without a limit, nothing is rewritten until the dirty ratio is reached, and expiration needs no upload.
    if (options.hasBackup) {
      expect(year.uploadsOf(table)).toBeLessThan(2.5);
      // The sessions reach it about twice a month, and each cleaning is followed by one for its tombstones.
      expect(year.uploadsOf(sessions)).toBeLessThan(7);
    }

    await year.send([{ key: 'updated', value: null }]);
    await year.wait(retentionMs + 2 * segmentMs);
    await expectRetainedAsConfigured(year, options);
    for (const topic of [table, tableWithLimit]) {
      const last = must(year.sentTo(topic).at(-1));
      for (const replica of year.replicasOf(topic))
        expect((await year.offsetsIn(replica)).has(last.offset), `the last record of ${topic.name}`).toBe(
          !topic.hasLimit,
        );
    }
  },
);
