import { must } from '@tidelog/base';
import { MetadataDelta } from '@tidelog/metadata';
import { ErrorCode, errorName } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { EncodedRecord } from '../../runtime/core/shard-core.ts';
import { StepContext } from '../../runtime/core/step-context.ts';
import { GroupHarness, idOf } from '../../testing/group-harness.ts';
import type { ShareStateCall, ShareStateOperation, ShareStateResult } from './share-state-calls.ts';
import { ShareStateCore, type ShareStateInput } from './share-state-core.ts';
import type { ShareStateRecord } from './share-state-records.ts';
import { DeliveryState, type StateBatch } from './state-batches.ts';

const key = { groupId: 'g', topicId: idOf('t'), partition: 0 };
const to = { id: 1 };

/** Runs a `ShareStateCore` with an in-memory log, whose appends commit immediately. */
class TestShard {
  /** Provides the metadata. */
  readonly cluster = new GroupHarness();
  log: EncodedRecord[] = [];
  core = this.#newCore();

  constructor() {
    this.cluster.createTopic('t', 1);
    this.call('initialize', { stateEpoch: 2, startOffset: 0 });
  }

  call(operation: ShareStateOperation, fields: Partial<ShareStateCall> = {}): ShareStateResult {
    return this.step({ type: 'call', call: { operation, key, ...fields }, to }) as ShareStateResult;
  }

  write(fields: Partial<ShareStateCall>): string {
    return errorName(this.call('write', { stateEpoch: 2, leaderEpoch: 0, ...fields }).error);
  }

  step(input: ShareStateInput): unknown {
    return this.#run((ctx) => this.core.step(input, ctx));
  }

  failOver(): void {
    this.core = this.#newCore();
    for (const [offset, record] of this.log.entries()) this.core.load({ ...record, offset, producerId: -1 });
    this.#run((ctx) => this.core.loaded(ctx));
  }

  get snapshots(): number {
    return this.log.filter((record) => record.key.readInt16BE(0) === 0).length;
  }

  #newCore(): ShareStateCore {
    return new ShareStateCore({ image: () => this.cluster.image, updatesPerSnapshot: 5 });
  }

  #run(step: (ctx: StepContext<ShareStateRecord>) => void): unknown {
    const ctx = new StepContext<ShareStateRecord>(0, 1000);
    step(ctx);
    for (const effect of ctx.effects) if (effect.type === 'append') this.log.push(this.core.encode(effect.record));
    return ctx.effects.find((effect) => effect.type === 'reply')?.response;
  }
}

function accepted(firstOffset: number, lastOffset = firstOffset): StateBatch {
  return { firstOffset, lastOffset, deliveryState: DeliveryState.ACKNOWLEDGED, deliveryCount: 1 };
}

test('a read fences the previous leader, also after a failover', () => {
  const shard = new TestShard();
  shard.call('read', { leaderEpoch: 4 });
  shard.failOver();
  expect(shard.write({ leaderEpoch: 3 })).toBe('FENCED_LEADER_EPOCH');
  expect(shard.call('read', { leaderEpoch: 3 }).error).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  expect(shard.write({ leaderEpoch: 4 })).toBe('NONE');
});

test("a new leader's read truncates the state once, and only for the leader epoch that it expects", () => {
  const shard = new TestShard();
  shard.write({ leaderEpoch: 1, startOffset: 5, stateBatches: [accepted(7, 9)] });
  const read = { leaderEpoch: 3, expectedLeaderEpoch: 1, epochEndOffset: 4 };
  const stale = shard.call('read', { ...read, expectedLeaderEpoch: 0 });
  expect(stale).toMatchObject({ error: ErrorCode.UNKNOWN_LEADER_EPOCH, leaderEpoch: 1 });
  expect(shard.call('read', read)).toMatchObject({ startOffset: 4, stateBatches: [] });
  shard.failOver();
  expect(shard.write({ leaderEpoch: 1, startOffset: 10 })).toBe('FENCED_LEADER_EPOCH');
  shard.write({ leaderEpoch: 3, startOffset: 6 });
  expect(shard.call('read', read)).toMatchObject({ startOffset: 6, stateBatches: [] });
});

test('every read appends a record, which a replaced coordinator could not commit', () => {
  const shard = new TestShard();
  shard.call('read', { leaderEpoch: 0 });
  expect(shard.log).toHaveLength(2);
});

test('a delayed initialization or write does not undo progress', () => {
  const shard = new TestShard();
  shard.write({ startOffset: 5, stateBatches: [accepted(7, 8)] });
  expect(shard.call('initialize', { stateEpoch: 2, startOffset: 0 }).error).toBe(ErrorCode.NONE);
  expect(shard.call('initialize', { stateEpoch: 1, startOffset: 0 }).error).toBe(ErrorCode.FENCED_STATE_EPOCH);
  shard.write({ startOffset: 1, stateBatches: [accepted(2)] });
  expect(shard.call('read')).toMatchObject({ startOffset: 5, stateBatches: [accepted(7, 8)] });
  expect(shard.call('summary')).toMatchObject({ startOffset: 5, deliveryCompleteCount: 2 });
});

test('writes with another state epoch, invalid ranges or no initialized state are rejected', () => {
  const shard = new TestShard();
  expect([1, 3].map((stateEpoch) => shard.write({ stateEpoch }))).toEqual(['FENCED_STATE_EPOCH', 'FENCED_STATE_EPOCH']);
  for (const batch of [accepted(5, 4), accepted(-1, 4), accepted(0, 2 ** 63), { ...accepted(0), deliveryState: 5 }]) {
    expect(shard.write({ stateBatches: [batch] })).toBe('INVALID_REQUEST');
  }
  expect(shard.write({ key: { ...key, groupId: 'other' } })).toBe('INVALID_REQUEST');
  expect(shard.write({ key: { ...key, partition: 1 } })).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  expect(shard.log).toHaveLength(1);
});

test('the state stays small while one record is unfinished, and survives a failover', () => {
  const shard = new TestShard();
  for (let offset = 1; offset <= 20; offset++) shard.write({ stateBatches: [accepted(offset)] });
  expect(shard.snapshots).toBe(4);
  shard.failOver();
  expect(shard.call('read')).toMatchObject({ startOffset: 0, stateBatches: [accepted(1, 20)] });
});

test('a large state is written again only when the updates outweigh it', () => {
  const shard = new TestShard();
  const scattered = Array.from({ length: 10_000 }, (_, index) => accepted(2 * index + 1));
  shard.write({ stateBatches: scattered });
  expect(shard.snapshots).toBe(2);
  for (let write = 0; write < 100; write++) shard.write({ stateBatches: [accepted(1)] });
  expect(shard.snapshots).toBe(2);
  shard.write({ stateBatches: scattered });
  expect(shard.snapshots).toBe(3);
});

test('pruning keeps an update that was written between its start and the new snapshot', () => {
  const shard = new TestShard();
  shard.write({ stateBatches: [accepted(1)] });
  const end = shard.log.length;
  const keys = shard.step({ type: 'listKeys', to }) as string[];
  shard.write({ stateBatches: [accepted(2)] });
  expect(shard.step({ type: 'snapshot', keys, to })).toEqual([]);
  shard.log = shard.log.slice(end);
  shard.failOver();
  expect(shard.call('read').stateBatches).toEqual([accepted(1, 2)]);
});

test.each(['immediately', 'after a failover'])("a deleted topic's state is dropped %s", (when) => {
  const shard = new TestShard();
  shard.cluster.deleteTopic(key.topicId);
  if (when === 'immediately') shard.step({ type: 'topicsDeleted' });
  else shard.failOver();
  expect([shard.core.size, must(shard.log.at(-1)).value]).toEqual([0, null]);
});

test.each([
  { epochEndOffset: -1, startOffset: 5, stateBatches: [accepted(7, 9), accepted(11, 12)] },
  { epochEndOffset: 13, startOffset: 5, stateBatches: [accepted(7, 9), accepted(11, 12)] },
  { epochEndOffset: 12, startOffset: 5, stateBatches: [accepted(7, 9), accepted(11)] },
  { epochEndOffset: 11, startOffset: 5, stateBatches: [accepted(7, 9)] },
  { epochEndOffset: 0, startOffset: 0, stateBatches: [] },
])(
  'a new leader keeps the state below the end of the previous epoch, $epochEndOffset',
  ({ epochEndOffset, ...expected }) => {
    const shard = new TestShard();
    shard.write({ startOffset: 5, stateBatches: [accepted(7, 9), accepted(11, 12)] });
    expect(shard.call('read', { leaderEpoch: 1, expectedLeaderEpoch: 0, epochEndOffset })).toMatchObject(expected);
    shard.failOver();
    expect(shard.call('read')).toMatchObject({ ...expected, leaderEpoch: 1 });
  },
);

test("a start offset beyond a new leader's log is lowered even without state batches", () => {
  const shard = new TestShard();
  shard.write({ startOffset: 5 });
  expect(shard.call('read', { leaderEpoch: 1, expectedLeaderEpoch: 0, epochEndOffset: 4 }).startOffset).toBe(4);
});

test('a new state epoch replaces the progress, but keeps former leaders fenced', () => {
  const shard = new TestShard();
  shard.write({ leaderEpoch: 4, startOffset: 5, stateBatches: [accepted(7)] });
  shard.call('initialize', { stateEpoch: 3, startOffset: 1 });
  expect(shard.call('read')).toMatchObject({ stateEpoch: 3, leaderEpoch: 4, startOffset: 1, stateBatches: [] });
});

test('an offset that was altered in the current leader epoch is not truncated', () => {
  const shard = new TestShard();
  const delta = new MetadataDelta(shard.cluster.image);
  delta.replay({ type: 'partitionChange', topicId: key.topicId, partitionId: 0, leader: 1 });
  shard.cluster.image = delta.apply(shard.cluster.image);
  shard.call('initialize', { stateEpoch: 3, startOffset: 9 });
  const read = shard.call('read', { leaderEpoch: 1, expectedLeaderEpoch: 0, epochEndOffset: 4 });
  expect(read).toMatchObject({ error: ErrorCode.NONE, startOffset: 9 });
});

test('a summary does not count released records as finished', () => {
  const shard = new TestShard();
  shard.write({ stateBatches: [{ ...accepted(0, 2), deliveryState: DeliveryState.AVAILABLE }, accepted(3)] });
  expect(shard.call('summary').deliveryCompleteCount).toBe(1);
});

test('a duplicate initialization appends a record, so that it waits for the original to commit', () => {
  const shard = new TestShard();
  shard.call('initialize', { stateEpoch: 2, startOffset: 0 });
  expect(shard.log).toHaveLength(2);
});

test('deleted state stays deleted after a pruning and a failover', () => {
  const shard = new TestShard();
  const keys = shard.step({ type: 'listKeys', to }) as string[];
  shard.call('delete');
  shard.step({ type: 'snapshot', keys, to });
  shard.failOver();
  expect(shard.call('summary')).toMatchObject({
    error: ErrorCode.NONE,
    stateEpoch: 0,
    startOffset: -1,
    deliveryCompleteCount: -1,
  });
});

test('a pruning in several steps writes a snapshot of every share-partition', () => {
  const shard = new TestShard();
  for (let id = 0; id < 400; id++) shard.call('initialize', { key: { ...key, groupId: `g${id}` }, stateEpoch: 1 });
  shard.log = [];
  const keys = shard.step({ type: 'listKeys', to }) as string[];
  const left = shard.step({ type: 'snapshot', keys, to }) as string[];
  expect([left.length, shard.step({ type: 'snapshot', keys: left, to })]).toEqual([1, []]);
  shard.failOver();
  expect(shard.core.size).toBe(401);
});

test.each<[Partial<ShareStateCall>, string]>([
  [{ stateBatches: [{ ...accepted(0), deliveryState: DeliveryState.AVAILABLE, deliveryCount: 0 }] }, 'NONE'],
  [{ stateBatches: [{ ...accepted(0), deliveryState: DeliveryState.ARCHIVED }] }, 'NONE'],
  [{ stateBatches: [accepted(0), { ...accepted(1), deliveryState: -1 }] }, 'INVALID_REQUEST'],
  [{ stateBatches: [{ ...accepted(0), deliveryCount: -1 }] }, 'INVALID_REQUEST'],
  [{ startOffset: -2 }, 'INVALID_REQUEST'],
  [{ startOffset: Number.MAX_SAFE_INTEGER }, 'INVALID_REQUEST'],
  [{ key: { ...key, partition: -1 } }, 'INVALID_REQUEST'],
])('a write of %j returns %s', (fields, expected) => {
  expect(new TestShard().write(fields)).toBe(expected);
});

test('a load skips records of unknown types', () => {
  const shard = new TestShard();
  shard.log.push({ key: Buffer.alloc(1), value: null }, { key: Buffer.from('unknown type'), value: null });
  shard.failOver();
  expect(shard.core.size).toBe(1);
});
