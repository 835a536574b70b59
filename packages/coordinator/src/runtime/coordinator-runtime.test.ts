/** The runtime, its shards and their writer with a minimal state machine. `broker` tests them with real replicas. */
import { Chunks, coordinatorPartition, must } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { defaultLogConfig, type VerificationGuard } from '@tidelog/log';
import { newPartition } from '@tidelog/metadata';
import { buildBatch, buildEndTxnMarker, ErrorCode, errorName } from '@tidelog/protocol';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { MemoryReplicas } from '../testing/memory-replicas.ts';
import { CoordinatorRuntime } from './coordinator-runtime.ts';
import type { LoadedRecord, ShardCore } from './core/shard-core.ts';
import type { Requester, StepContext, TransactionalProducer } from './core/step-context.ts';
import { Timeline } from './core/timeline.ts';

type Context = StepContext<string>;
type Input = (core: ListCore, ctx: Context) => void;
const commitTimeoutMs = 5000;
const reloadMs = 1000;
const producer = { producerId: 7, producerEpoch: 3 };
/** A batch has space for one large record, and for no huge one. */
const values = new Map([
  ['large', Buffer.alloc(defaultLogConfig.maxMessageBytes >> 1)],
  ['huge', Buffer.alloc(defaultLogConfig.maxMessageBytes - 50)],
]);

/** Its state is the list of its records. */
class ListCore implements ShardCore<Input, string> {
  readonly timeline = new Timeline();
  readonly events: string[] = [];
  readonly waiting: Requester[] = [];
  items: readonly string[] = [];
  deadline = Infinity;

  add(item: string, ctx: Context, by?: TransactionalProducer): void {
    this.timeline.assign(this, 'items', [...this.items, item]);
    ctx.append(item, by);
  }
  step(input: Input, ctx: Context): void {
    input(this, ctx);
  }
  appended(_: unknown, error: ErrorCode): void {
    this.events.push(errorName(error));
  }
  tick(ctx: Context): void {
    this.deadline = Infinity;
    this.add('tick', ctx);
  }
  nextDeadline(): number {
    return this.deadline;
  }
  encode(item: string) {
    return { key: Buffer.from(item), value: values.get(item) ?? null };
  }
  load({ key, producerId }: LoadedRecord): void {
    const item = key.toString();
    this.timeline.assign(this, 'items', [...this.items, producerId < 0 ? item : `${item} by ${producerId}`]);
  }
  loadMarker({ producerId, isCommit }: { producerId: number; isCommit: boolean }): void {
    this.items = [...this.items, `${isCommit ? 'commit' : 'abort'} by ${producerId}`];
  }
  loaded(): void {
    this.events.push('loaded');
  }
  reverted(): void {
    this.events.push('reverted');
  }
  unload(): Requester[] {
    return this.waiting;
  }
}

async function setUp() {
  const replicas = new MemoryReplicas();
  const timings = { commitTimeoutMs, loadBufferBytes: 1000, codec: 'none' } as const;
  const runtime = new CoordinatorRuntime<Input, string, ListCore>({
    ...replicas.deps,
    topic: 'state',
    timings,
    makeCore: () => new ListCore(),
  });
  const replica = replicas.createTopic('state');
  replica.holds = true;
  await replicas.elect(replica);
  const received: string[] = [];
  const call = (step: (core: ListCore, ctx: Context, to: Requester) => void): void => {
    const response = runtime.call<string>('key', {
      input: (to) => (core, ctx) => step(core, ctx, to),
      failed: errorName,
    });
    void response.then((text) => received.push(text));
  };
  /** The response lists the whole state. */
  const write = (items: readonly string[], by?: TransactionalProducer): void =>
    call((core, ctx, to) => {
      for (const item of items) core.add(item, ctx, by);
      ctx.reply(to, `[${core.items.join()}]`);
    });
  /** Advances the clock, and returns the new responses. */
  const responses = async (ms = 0): Promise<string[]> => {
    await replicas.time.advance(ms);
    return received.splice(0);
  };
  const activeCore = (): ListCore => must([...runtime.cores()][0]);
  const batchSizes = (): number[] => replica.batches.map(({ header }) => header.recordCount);
  return { replicas, replica, runtime, call, write, read: () => write([]), responses, activeCore, batchSizes };
}

function marker(committed: boolean): Chunks {
  return Chunks.of(buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed, timestamp: 0 }));
}

describe('a response', () => {
  test('waits until its own records and all earlier ones are committed', async () => {
    const { replica, write, read, responses, activeCore } = await setUp();
    write(['a']);
    read();
    expect(await responses()).toEqual([]);
    write(['b']);
    await responses();
    read();
    expect(await responses()).toEqual([]);
    replica.commitNext();
    expect(await responses()).toEqual(['[a]', '[a]']);
    replica.commitNext();
    expect(await responses()).toEqual(['[a,b]', '[a,b]']);
    expect(activeCore().timeline.isClean).toBe(true);
  });

  test('does not wait for a transaction marker that is already committed', async () => {
    const { runtime, read, responses } = await setUp();
    runtime.submitLogged(0, () => undefined);
    read();
    expect(await responses()).toEqual(['[]']);
  });

  test('from replyNow does not wait', async () => {
    const { write, call, responses } = await setUp();
    write(['a']);
    call((_, ctx, to) => ctx.replyNow(to, 'now'));
    expect(await responses()).toEqual(['now']);
  });

  test('of a new coordinator waits until all loaded records are committed', async () => {
    const { replicas, replica, write, read, responses } = await setUp();
    write(['a']);
    write(['b'], producer);
    await replicas.elect(replica);
    read();
    replica.commitNext();
    expect(await responses()).toEqual(['NOT_COORDINATOR', 'NOT_COORDINATOR']);
    replica.commitNext();
    expect(await responses()).toEqual(['[a,b by 7]']);
  });

  test('waits for a transaction marker, which an earlier rejected write does not roll back', async () => {
    const { runtime, replica, write, read, responses } = await setUp();
    write(['a']);
    replica.append(marker(true));
    replica.appendErrors.push(ErrorCode.NOT_ENOUGH_REPLICAS);
    runtime.submitLogged(0, (core) => core.timeline.assign(core, 'items', [...core.items, 'marker']));
    read();
    expect(await responses()).toEqual(['COORDINATOR_NOT_AVAILABLE']);
    replica.commitNext();
    expect(await responses()).toEqual(['[marker]']);
  });

  test('waits for a transaction marker that is not written yet', async () => {
    const { runtime, replica, read, responses } = await setUp();
    Object.assign(replica, { log: { nextOffset: 1, config: defaultLogConfig } });
    runtime.submitLogged(0, () => undefined);
    read();
    expect(await responses()).toEqual([]);
    replica.append(marker(true));
    replica.commitNext();
    expect(await responses()).toEqual(['[]']);
  });

  test('times out, but the state machine still learns the real result', async () => {
    const { replica, write, call, responses, activeCore } = await setUp();
    write(['a']);
    call((_, ctx) => ctx.settle('token'));
    expect(await responses(commitTimeoutMs + 100)).toEqual(['COORDINATOR_NOT_AVAILABLE']);
    expect(activeCore().events).toEqual(['loaded']);
    replica.commitNext();
    expect(activeCore()).toMatchObject({ items: ['a'], events: ['loaded', 'NONE'] });
  });

  test('to a write of several batches waits for the last one', async () => {
    const { replica, write, responses, batchSizes } = await setUp();
    write(['large', 'a', 'large']);
    await responses();
    replica.commitNext();
    expect([await responses(), batchSizes()]).toEqual([[], [2, 1]]);
    replica.commitNext();
    expect(await responses()).toEqual(['[large,a,large]']);
  });
});

describe('a batch', () => {
  test("needs all in-sync replicas, the shard's leader epoch and its producer's verification", async () => {
    const { replica, write } = await setUp();
    const append = vi.spyOn(replica, 'append');
    const verificationGuard = {} as VerificationGuard;
    write(['a'], { ...producer, verificationGuard });
    expect(append.mock.calls[0]?.[1]).toMatchObject({
      acks: -1,
      expectedLeaderEpoch: 1,
      verificationGuard,
      waiter: { settled: false },
    });
  });

  test('combines writes, but does not split one that fits into the next batch', async () => {
    const { write, responses, batchSizes } = await setUp();
    for (const items of [['a', 'b'], ['large'], ['c', 'large']]) write(items);
    await responses();
    expect(batchSizes()).toEqual([3, 2]);
  });

  test('of a transaction contains no other write', async () => {
    const { replica, write, responses } = await setUp();
    write(['a']);
    write(['b'], producer);
    write(['c']);
    await responses();
    const plain = { isTransactional: false };
    expect(replica.batches.map(({ header }) => header)).toMatchObject([
      plain,
      { ...producer, isTransactional: true },
      plain,
    ]);
  });

  test('is delayed only if all of its records may wait and no response does', async () => {
    const { call, responses, batchSizes } = await setUp();
    for (const written of [[], [1]]) {
      call((_, ctx) => ctx.appendLater('a'));
      await responses();
      expect(batchSizes()).toEqual(written);
      await responses(10);
    }
    call((_, ctx) => ctx.append('b'));
    await responses();
    call((_, ctx, to) => {
      ctx.appendLater('c');
      ctx.reply(to, '');
    });
    await responses();
    expect(batchSizes()).toEqual([1, 1, 1, 1]);
  });
});

describe('a failed write', () => {
  test.each([
    ['NOT_ENOUGH_REPLICAS', 'COORDINATOR_NOT_AVAILABLE'],
    ['KAFKA_STORAGE_ERROR', 'NOT_COORDINATOR'],
    ['MESSAGE_TOO_LARGE', 'UNKNOWN_SERVER_ERROR'],
    ['INVALID_TXN_STATE', 'INVALID_TXN_STATE'],
  ] as const)('with %s is rolled back with all later writes, and returns %s', async (error, expected) => {
    const { replica, write, read, responses, activeCore } = await setUp();
    replica.appendErrors.push(ErrorCode.NONE, ErrorCode[error]);
    for (let count = 0; count < 3; count++) write(['large']);
    expect(await responses()).toEqual([expected, expected]);
    replica.commitNext();
    read();
    expect(await responses()).toEqual(['[large]', '[large]']);
    expect(activeCore().events).toEqual(['loaded', 'reverted']);
  });

  test('is reported to the state machine after its rollback', async () => {
    const { replica, write, call, responses, activeCore } = await setUp();
    replica.appendErrors.push(ErrorCode.NOT_ENOUGH_REPLICAS);
    write(['a']);
    call((_, ctx) => ctx.settle('token'));
    await responses();
    expect(activeCore().events).toEqual(['loaded', 'reverted', 'COORDINATOR_NOT_AVAILABLE']);
  });

  test("of a fenced producer does not fail another client's write", async () => {
    const { replica, write, responses, activeCore } = await setUp();
    replica.appendErrors.push(ErrorCode.INVALID_PRODUCER_EPOCH);
    write(['a'], producer);
    write(['b']);
    expect([await responses(), activeCore().items]).toEqual([['INVALID_PRODUCER_EPOCH'], ['b']]);
  });

  test('with an oversized record fails alone', async () => {
    const { write, responses, activeCore } = await setUp();
    for (const items of [['a'], ['b', 'huge'], ['c']]) write(items);
    expect(await responses()).toEqual(['UNKNOWN_SERVER_ERROR']);
    expect(activeCore()).toMatchObject({ items: ['a', 'c'], events: ['loaded', 'reverted'] });
  });

  test('reloads the shard if only its first batch is in the log', async () => {
    const { replica, write, responses, activeCore } = await setUp();
    replica.appendErrors.push(ErrorCode.NONE, ErrorCode.KAFKA_STORAGE_ERROR);
    write(['large', 'large']);
    expect([await responses(reloadMs), activeCore().items]).toEqual([['NOT_COORDINATOR'], ['large']]);
  });

  test.each([
    ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'COORDINATOR_NOT_AVAILABLE', true],
    ['KAFKA_STORAGE_ERROR', 'NOT_COORDINATOR', false],
  ] as const)('with %s after the append returns %s, and keeps the state: %s', async (error, expected, isKept) => {
    const { runtime, replica, write, responses, activeCore } = await setUp();
    const core = activeCore();
    write(['a']);
    await responses();
    replica.commitNext(ErrorCode[error]);
    expect([runtime.serves(0), runtime.isServedBy(0, core)]).toEqual([isKept, isKept]);
    expect(await responses(reloadMs)).toEqual([expected]);
    expect([runtime.serves(0), runtime.isServedBy(0, core)]).toEqual([true, isKept]);
  });

  test('of a timer is rolled back too', async () => {
    const { replica, call, responses, activeCore } = await setUp();
    replica.appendErrors.push(ErrorCode.NOT_ENOUGH_REPLICAS);
    call((core, { now }) => {
      core.deadline = now + 10;
    });
    await responses(10);
    expect(activeCore()).toMatchObject({ items: [], events: ['loaded', 'reverted'] });
  });
});

describe('a shard', () => {
  test('does not become active if the broker resigns during the load', async () => {
    const { replicas, runtime, replica, write, responses } = await setUp();
    write(['a'], producer);
    const loaded = vi.spyOn(ListCore.prototype, 'loaded');
    onTestFinished(() => loaded.mockRestore());
    const resume = delayNext(replica, 'read');
    await replicas.elect(replica);
    runtime.onResigned(replica);
    resume();
    await responses();
    expect(loaded).not.toHaveBeenCalled();
  });

  test('verifies the checksums of what it loads, and reads a batch of any size', async () => {
    const { replicas, replica, write } = await setUp();
    write(['a'], producer);
    const read = vi.spyOn(replica, 'read');
    await replicas.elect(replica);
    expect(read.mock.calls).toMatchObject([[{ rechecks: true, minOneBatch: true }]]);
  });

  test('neither notifies its state machine nor opens again after the runtime has closed', async () => {
    const { replicas, runtime, replica, write, call, activeCore } = await setUp();
    const { events } = activeCore();
    write(['a'], producer);
    call((_, ctx) => ctx.settle('token'));
    runtime.close();
    await replicas.elect(replica);
    expect([events, runtime.serves(0), replicas.time.pendingTimers]).toEqual([['loaded'], false, 0]);
  });

  test.each(['onResigned', 'close'] as const)('fails all requests and appends nothing after %s', async (method) => {
    const { runtime, replica, call, write, read, responses, batchSizes } = await setUp();
    write(['in flight'], producer);
    write(['pending']);
    call((core, _, to) => void core.waiting.push(to));
    runtime[method](replica);
    read();
    runtime.submit(0, (core, ctx) => core.add('late', ctx));
    runtime.submitLogged(0, (core, ctx) => core.add('late', ctx));
    expect(await responses(reloadMs)).toEqual(Array.from({ length: 4 }, () => 'NOT_COORDINATOR'));
    expect([batchSizes(), runtime.epochs()]).toEqual([[1], []]);
  });

  test('ignores the leader changes of other topics', async () => {
    const { replicas, runtime } = await setUp();
    const other = replicas.createTopic('other');
    runtime.onElected(other);
    runtime.onResigned(other);
    expect(runtime.epochs()).toEqual([{ partition: 0, leaderEpoch: 1 }]);
  });

  test('does not serve a key of another partition', async () => {
    const { replicas, replica, read, responses } = await setUp();
    replicas.apply(newPartition({ topicId: replica.topicId, partitionId: 1, replicas: [2] }));
    expect(coordinatorPartition('key', 2)).toBe(1);
    read();
    expect(await responses()).toEqual(['NOT_COORDINATOR']);
  });

  test('is not available without its topic', async () => {
    const { replicas, replica, read, responses } = await setUp();
    replicas.apply({ type: 'removeTopic', topicId: replica.topicId });
    read();
    expect(await responses()).toEqual(['COORDINATOR_NOT_AVAILABLE']);
  });

  test('serves nothing until it has read the whole log, with its transaction markers', async () => {
    const { runtime, replica, write, read, responses, activeCore } = await setUp();
    replica.holds = false;
    write(['a'], producer);
    await responses();
    const keyless = Chunks.of(buildBatch({ records: [{ key: null, value: null, timestamp: 0 }] }));
    for (const batch of [marker(false), keyless, marker(true)]) replica.append(batch);
    replica.isReadable = false;
    runtime.onElected(replica);
    read();
    expect([await responses(50), [...runtime.cores()]]).toEqual([['COORDINATOR_LOAD_IN_PROGRESS'], []]);
    replica.isReadable = true;
    await responses(reloadMs);
    expect(activeCore().items).toEqual(['a by 7', 'abort by 7', 'commit by 7']);
    expect(activeCore().timeline.isClean).toBe(true);
  });

  test.each([
    ['leader', '[]'],
    ['follower', 'NOT_COORDINATOR'],
  ])('discards its state after an exception, and as a %s then returns %s', async (role, expected) => {
    const { replica, call, read, responses } = await setUp();
    call((core, _, to) => void core.waiting.push(to));
    call((core, _, to) => void core.waiting.push(to));
    call((core, ctx) => {
      core.add('a', ctx);
      ctx.reply(must(core.waiting.pop()), 'success');
      ctx.replyNow(must(core.waiting.pop()), 'success');
      throw new Error('a bug');
    });
    read();
    replica.role = role;
    expect(await responses(reloadMs)).toEqual([
      'NOT_COORDINATOR',
      'NOT_COORDINATOR',
      'UNKNOWN_SERVER_ERROR',
      'NOT_COORDINATOR',
    ]);
    read();
    expect(await responses()).toEqual([expected]);
  });

  test('is not replaced by the pending reload of its predecessor', async () => {
    const { replicas, runtime, replica, write, responses, activeCore } = await setUp();
    write(['a'], producer);
    replica.commitNext(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    await replicas.elect(replica);
    const core = activeCore();
    await responses(reloadMs);
    expect(runtime.isServedBy(0, core)).toBe(true);
  });

  test('receives inputs without a response, and ticks at its latest deadline', async () => {
    const { runtime, responses, activeCore } = await setUp();
    runtime.submit(0, (core, { now }) => {
      core.deadline = now + 10;
    });
    runtime.broadcast((core) => {
      core.deadline += 10;
    });
    await responses(19);
    expect(activeCore().items).toEqual([]);
    await responses(1);
    expect(activeCore().items).toEqual(['tick']);
  });
});
