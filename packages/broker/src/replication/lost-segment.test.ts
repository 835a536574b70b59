/** Tests a leader without a backup that has lost a segment while it is the only in-sync replica. */
import { rmSync } from 'node:fs';
import { Chunks, must } from '@tidelog/base';
import { buildBatch, DeleteRecords, ErrorCode } from '@tidelog/protocol';
import { afterEach, expect, test, vi } from 'vitest';
import { fetch, listOffset, produce, until } from '../testing/client.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import { DegradedReplicas } from './degraded-replicas.ts';
import type { Replica } from './replica.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: ScriptedCluster;

afterEach(() => cluster.stop());

const replicaOn = (id: number): Replica => must(cluster.broker(id).replicas.getById(topicId, 0));
const partition = () => must(cluster.controller.image.topics.partition(topicId, 0));

/** Each record has its own segment. */
async function write(keys: string, { leader = 1, acks = -1 } = {}): Promise<void> {
  for (const key of keys) {
    const record = { key: Buffer.from(key), value: Buffer.from('x'), timestamp: Date.now() };
    const records = Chunks.of(buildBatch({ records: [record] }));
    const { errorCode } = await produce(cluster.broker(leader), { topicId, records, acks, timeoutMs: 20_000 });
    expect(errorCode).toBe(ErrorCode.NONE);
  }
}

interface Scenario {
  /** The keys that broker 2 replicates before it is disconnected, and those that broker 1 then writes alone. */
  readonly copied: string;
  readonly alone: string;
  /** The offset of each lost segment. */
  readonly lost: number | readonly number[];
  /** Defaults to `compact` for a lost first segment, which only moves the start of a `delete` topic. */
  readonly cleanupPolicy?: 'delete' | 'compact';
  /** If set, broker 2 leads with this ISR in between, and writes a record that broker 1 never receives. */
  readonly divergesWithIsr?: readonly number[];
}

async function loseSegment(scenario: Scenario): Promise<void> {
  const { copied, alone, lost, cleanupPolicy = lost === 0 ? 'compact' : 'delete', divergesWithIsr } = scenario;
  cluster = await ScriptedCluster.start({
    brokers: 3,
    log: { cleanupPolicy: [cleanupPolicy], segmentBytes: 139, minCleanableDirtyRatio: 0 },
    settings: { 'replica.fetch.backoff.ms': 20, 'replica.fetch.wait.max.ms': 20 },
  });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  await until(() => cluster.isSettled, 'the logs to open');
  await write(copied);
  cluster.disconnect(2, 1);
  if (divergesWithIsr !== undefined) {
    cluster.disconnect(1, 2);
    cluster.controller.elect(topicId, 0, { leader: 2, isr: divergesWithIsr });
    await until(() => cluster.isSettled, 'broker 2 to lead');
    await write('z', { leader: 2, acks: 1 });
  }
  cluster.controller.elect(topicId, 0, { leader: 1, isr: [1] });
  await until(() => cluster.isSettled, 'the ISR to shrink');
  await write(alone);
  const paths = [lost].flat().map((index) => must(replicaOn(1).log?.segments()[index]).path);
  const stopped = await cluster.stopBroker(1);
  for (const path of paths) rmSync(path);
  await cluster.startBroker(1, stopped);
  await until(() => cluster.isSettled && replicaOn(1).role === 'leader', 'broker 1 to lead');
}

/** After a restart, the leader no longer knows which tombstones it has removed. */
async function compactAndRestart(): Promise<void> {
  expect(await cluster.broker(1).store.cleaner.cleanFilthiest()).toBe(true);
  await cluster.startBroker(1, await cluster.stopBroker(1));
  await until(() => cluster.isSettled, 'broker 1 to restart');
}

/** Returns the offsets that a reader finds, or the kind of the read that failed. */
async function offsetsOn(id: number): Promise<string> {
  const replica = replicaOn(id);
  let content = '';
  for (let offset = replica.logStartOffset; offset < replica.logEndOffset;) {
    const read = await replica.read({ offset, maxBytes: 1, minOneBatch: true, upTo: 'logEnd' });
    if (read.kind !== 'data') return read.kind;
    content += read.firstOffset;
    offset = read.firstOffset + 1;
  }
  return content;
}

/** Reconnects broker 2, and waits until the leader has rejected two of its fetches. */
async function expectStuckFollower(): Promise<void> {
  using stuck = vi.spyOn(DegradedReplicas.prototype, 'onFollowerStuck');
  cluster.reconnect(2, 1);
  await until(() => stuck.mock.calls.length >= 2 || partition().isr.includes(2), 'the fetches of broker 2');
  expect(partition().isr).toEqual([1]);
}

test.each([0, 1])('no reader skips the lost segment %i until a replica with the records leads', async (lost) => {
  await loseSegment({ copied: 'abc', alone: 'd', lost });
  const broker = cluster.broker(1);
  expect(await listOffset(broker, 'events', -2)).toBe(0);
  expect(await listOffset(broker, 'events', 0)).toBe(-1);
  expect((await fetch(broker, { topicId, offset: 0 })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect((await fetch(broker, { topicId, offset: lost + 1 })).errorCode).toBe(ErrorCode.NONE);
  // Coordinators and queues read the replica directly.
  expect(await offsetsOn(1)).toBe('error');
  cluster.reconnect(2, 1);
  await until(() => replicaOn(2).role === 'leader', 'broker 2 to lead');
  expect(await offsetsOn(2)).toBe('0123');
});

test.each([
  { name: 'before the loss', copied: 'a', alone: 'bcd', lost: 2 },
  { name: 'at the end of a lost first segment', copied: 'a', alone: 'bcd', lost: 0 },
])('a follower that ends $name keeps its records and does not hide the loss', async (scenario) => {
  await loseSegment(scenario);
  await expectStuckFollower();
  expect(replicaOn(1).core.leader?.followers.get(2)?.logEndOffset).toBe(-1);
  expect(await offsetsOn(2)).toBe('0');
});

test('a follower is not truncated because its last leader epoch ends in the lost segment', async () => {
  await loseSegment({ copied: 'ab', alone: 'cd', lost: 1 });
  await expectStuckFollower();
  expect(await offsetsOn(2)).toBe('01');
});

test('a follower is not truncated to the end of a lost first segment', async () => {
  await loseSegment({ copied: 'a', alone: 'bc', lost: 0, divergesWithIsr: [1, 2] });
  await expectStuckFollower();
  expect(await offsetsOn(2)).toBe('01');
});

test('a follower does not discard its records at a gap that compaction has left', async () => {
  await loseSegment({ copied: 'abc', alone: 'ddddde', lost: 1, cleanupPolicy: 'compact' });
  await compactAndRestart();
  await expectStuckFollower();
  expect(await offsetsOn(2)).toBe('012');
});

test.each(['delete', 'compact'] as const)(
  'a former leader with an uncommitted record truncates it and takes over (cleanup.policy=%s)',
  async (cleanupPolicy) => {
    await loseSegment({ copied: 'abc', alone: 'de', lost: 1, cleanupPolicy, divergesWithIsr: [1, 2] });
    cluster.reconnect(2, 1);
    await until(() => replicaOn(2).role === 'leader', 'broker 2 to lead');
    expect(await offsetsOn(2)).toBe('01234');
  },
);

test('a follower does not discard its compacted log after an unclean election', async () => {
  await loseSegment({ copied: 'abc', alone: 'de', lost: 1, cleanupPolicy: 'compact', divergesWithIsr: [2] });
  using diverged = vi.spyOn(must(replicaOn(1).log), 'provenEndOffsetForEpoch');
  cluster.reconnect(2, 1);
  await until(() => diverged.mock.calls.length >= 2 || replicaOn(2).logEndOffset < 4, 'the fetches of broker 2');
  expect(await offsetsOn(2)).toBe('0123');
});

test('an eligible leader replica takes over if compaction has removed the end of its last leader epoch', async () => {
  await loseSegment({ copied: 'abcd', alone: 'dde', lost: 1, cleanupPolicy: 'compact' });
  await compactAndRestart();
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, eligibleLeaderReplicas: [2] });
  cluster.reconnect(2, 1);
  await until(() => replicaOn(2).role === 'leader', 'broker 2 to lead');
  expect(await offsetsOn(2)).toBe('0123');
});

test('an eligible leader replica that cannot catch up replaces the leader', async () => {
  await loseSegment({ copied: 'a', alone: 'bcd', lost: 2 });
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, eligibleLeaderReplicas: [2] });
  cluster.reconnect(2, 1);
  await until(() => replicaOn(2).role === 'leader', 'broker 2 to lead');
  expect(await offsetsOn(2)).toBe('0');
});

test('retention forgets a loss only when the segment after it expires', async () => {
  await loseSegment({ copied: 'a', alone: 'bcdef', lost: [1, 4] });
  const log = must(replicaOn(1).log);
  const startWith = async (segments: number): Promise<number> => {
    log.reconfigure({ ...log.config, retentionBytes: segments * (log.sizeInBytes / log.segments().length) });
    await log.runRetention();
    return listOffset(cluster.broker(1), 'events', -2);
  };
  expect([await startWith(3), await startWith(2), await startWith(1)]).toEqual([1, 3, 4]);
});

test('DeleteRecords accepts the loss', async () => {
  await loseSegment({ copied: 'a', alone: 'bcd', lost: 1 });
  await expectStuckFollower();
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await cluster.broker(1).request(DeleteRecords, { topics, timeoutMs: 20_000 });
  await until(() => partition().isr.includes(2), 'broker 2 to join the ISR');
  expect([await offsetsOn(1), await offsetsOn(2)]).toEqual(['23', '23']);
});

test('a reassignment to the leader alone accepts the loss, and a new replica copies the rest', async () => {
  await loseSegment({ copied: 'a', alone: 'bcd', lost: 1 });
  const change = { type: 'partitionChange', topicId, partitionId: 0 } as const;
  cluster.controller.commit({ ...change, replicas: [1] });
  await until(() => cluster.isSettled, 'the reassignment');
  expect(await offsetsOn(1)).toBe('023');
  cluster.controller.commit({ ...change, replicas: [1, 3], addingReplicas: [3] });
  await until(() => partition().leader === 3 && cluster.isSettled, 'broker 3 to lead');
  expect(await offsetsOn(3)).toBe('023');
});
