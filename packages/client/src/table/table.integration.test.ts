import { createNodeWorld, silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { Produce, type RequestInputOf } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { describe, expect, test, vi } from 'vitest';
import { PartitionBuffer } from '../consumer/partition-buffer.ts';
import {
  bytes,
  double,
  json,
  Kafka,
  KafkaError,
  string,
  topic,
  type KafkaOptions,
  type TableChange,
} from '../index.ts';
import { holdRequests } from '../testing/held-requests.ts';
import { eventually, isApacheKafka } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1, settings: { 'transaction.state.log.num.partitions': 1 } });

const compact = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };

/** Keeps all keys, without the compaction that would remove the records that a test counts on. */
const unlimited = { 'retention.ms': '-1' };

const numbers = (name: string) => topic(name, { key: string, value: double });
const client = (options: Partial<KafkaOptions> = {}): Kafka =>
  new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, ...options });

async function create(name: string, values: Record<string, number> = {}, config: Record<string, string> = {}) {
  await shared.kafka.admin.createTopics({ [name]: { config: { ...unlimited, ...config } } });
  await write(name, values);
  return numbers(name);
}

async function write(name: string, values: Record<string, number | null>, partition = 0): Promise<void> {
  await using producer = shared.kafka.producer();
  for (const [key, value] of Object.entries(values)) {
    await (value === null
      ? producer.send(name, { key, value, partition })
      : producer.send(numbers(name), { key, value, partition }));
  }
}

/** Writes a record in a transaction that stays open until `abort` is called. */
async function openTransaction(name: string): Promise<{ abort: () => Promise<unknown> }> {
  const written = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  const done = shared.kafka.producer({ transactionalId: name }).transaction(async (transaction) => {
    await transaction.send(numbers(name), { key: 'aborted', value: 0 });
    written.resolve();
    await ended.promise;
    throw new Error('abort');
  });
  await Promise.race([written.promise, done]);
  return { abort: () => (ended.resolve(), expect(done).rejects.toThrow('abort')) };
}

/** Compacts a topic twice, so that its tombstones are gone too. */
async function removeTombstones(name: string): Promise<void> {
  const { servers } = shared;
  for (let round = 0; round < 3; round++) {
    await servers.clock.advance({ days: 8 });
    await servers.produce(name, [{ key: 'filler', value: Buffer.alloc(8) }]);
  }
  expect((await servers.records(name)).filter(({ value }) => value === null)).toEqual([]);
}

describe('reading and writing', () => {
  test('a table reads its own writes, and a later table loads them', async () => {
    const prices = numbers('prices');
    await using kafka = client();
    const table = await kafka.table(prices, { create: true });
    const changes: TableChange<string, number>[] = [];
    table.onChange(() => Promise.reject(new Error('a failing listener does not stop the table')));
    const stop = table.onChange((change) => changes.push(change));
    await table.set('pizza', 9);
    await table.set('pizza', 10);
    await table.set('salad', 5);
    await table.delete('salad');
    expect([table.get('pizza'), table.has('salad'), table.size]).toEqual([10, false, 1]);
    stop();
    await table.set('pizza', 11);
    expect(changes).toEqual([
      { key: 'pizza', value: 9, previous: undefined },
      { key: 'pizza', value: 10, previous: 9 },
      { key: 'salad', value: 5, previous: undefined },
      { key: 'salad', value: undefined, previous: 5 },
    ]);
    const initial: TableChange<string, number>[] = [];
    await using later = await shared.kafka.table(prices, { create: true, onChange: (change) => initial.push(change) });
    expect([...later]).toEqual([['pizza', 11]]);
    expect(initial).toEqual([{ key: 'pizza', value: 11, previous: undefined }]);
    expect(later.health()).toEqual({ isHealthy: true, problems: [], warnings: [], lag: 0 });
    const { topicId } = await shared.kafka.cluster.topicMetadata('prices');
    expect(later.position(0)).toEqual({ topicId, offset: 5, leaderEpoch: 0 });
    expect((await shared.kafka.admin.describeConfig({ topic: 'prices' }))['cleanup.policy']?.value).toBe('compact');
  });

  test('sync includes added partitions, and set keeps a key in its partition', async () => {
    await using kafka = client();
    const table = await kafka.table(await create('grown', { a: 1, b: 1, c: 1 }));
    await shared.kafka.admin.createPartitions({ grown: 8 });
    await write('grown', { d: 1 }, 7);
    await table.sync();
    expect(table.get('d')).toBe(1);
    await Promise.all(['a', 'b', 'c'].map((key) => table.set(key, 2)));
    expect(table.position(0)?.offset).toBe(6);
  });

  test.for([
    ['metadataMaxAgeMs', 50, 30_000],
    ['30 seconds', 3_600_000, 50],
  ] as const)('a table finds added partitions within %s', async ([, metadataMaxAgeMs, thirtySeconds]) => {
    const name = `discovered-${metadataMaxAgeMs}`;
    const world = createNodeWorld();
    const after = world.timers.after.bind(world.timers);
    vi.spyOn(world.timers, 'after').mockImplementation((ms, ...rest) =>
      after(ms === 30_000 ? thirtySeconds : ms, ...rest),
    );
    await using kafka = client({ world, metadataMaxAgeMs, requestTimeoutMs: 40_000 });
    const table = await kafka.table(await create(name));
    await shared.kafka.admin.createPartitions({ [name]: 2 });
    await write(name, { a: 1 }, 1);
    await eventually(() => expect(table.get('a')).toBe(1));
  });

  test('a key in two partitions has the same value in a live table and after a load, whatever the clocks', async () => {
    const moved = numbers('moved');
    await using kafka = client();
    await kafka.admin.createTopics({ moved: { partitions: 2, config: unlimited } });
    const live = await kafka.table(moved);
    const mirror = new Map<string, number | undefined>();
    live.onChange(({ key, value }) => (value === undefined ? mirror.delete(key) : mirror.set(key, value)));
    const producer = kafka.producer();
    let timestamp = Date.now();
    const send = async (key: string, value: number | null, partition: number): Promise<void> => {
      const record = { key, partition, timestamp: timestamp-- };
      await (value === null
        ? producer.send('moved', { ...record, value })
        : producer.send(moved, { ...record, value }));
      await live.sync();
    };
    const expectBoth = async (expected: Record<string, number>): Promise<void> => {
      await using loaded = await kafka.table(moved);
      for (const entries of [live, mirror, loaded]) expect(Object.fromEntries(entries)).toEqual(expected);
    };
    for (const key of ['up', 'uncovered', 'set', 'deleted']) await send(key, 0, 0).then(() => send(key, 1, 1));
    await send('down', 1, 1).then(() => send('down', 0, 0));
    await send('uncovered', null, 1);
    await expectBoth({ up: 1, down: 1, uncovered: 0, set: 1, deleted: 1 });
    await live.set('set', 2);
    await live.delete('deleted');
    await expectBoth({ up: 1, down: 1, uncovered: 0, set: 2 });
    await send('set', null, 1);
    await expectBoth({ up: 1, down: 1, uncovered: 0 });
  });

  test('delete never uncovers a hidden value, and stays ordered before a later set', async () => {
    await using kafka = client();
    await kafka.admin.createTopics({ covered: { partitions: 2, config: unlimited } });
    for (const partition of [0, 1]) await write('covered', { a: partition, b: partition }, partition);
    const table = await kafka.table(numbers('covered'));
    const changes: unknown[] = [];
    table.onChange(({ value }) => changes.push(value));
    const send = kafka.cluster.requestOnce.bind(kafka.cluster);
    // Only partition 1 accepts writes.
    const rejecting = vi.spyOn(kafka.cluster, 'requestOnce').mockImplementation(async (target, api, body, options) => {
      if (api.name !== Produce.name) return await send(target, api, body, options);
      const request = body as RequestInputOf<typeof Produce>;
      const topicData = request.topicData.map((one) => ({
        ...one,
        partitionData: one.partitionData.filter(({ index }) => index === 1),
      }));
      if (topicData[0]?.partitionData.length === 1) await send(target, Produce, { ...request, topicData }, options);
      throw new KafkaError('INVALID_RECORD', 'rejected');
    });
    await expect(table.delete('a')).rejects.toThrow('rejected');
    rejecting.mockRestore();
    await table.sync();
    expect(table.get('a')).toBe(1);
    await Promise.all([table.delete('b'), table.set('b', 2)]);
    expect(changes).toEqual([undefined, 2]);
  });

  test.for([0, 1])('a value in partition %i and a tombstone in the other one cause a warning', async (partition) => {
    const name = `split-${partition}`;
    await using kafka = client();
    await kafka.admin.createTopics({ [name]: { partitions: 2, config: unlimited } });
    await write(name, { a: 1 }, partition);
    const live = await kafka.table(numbers(name));
    expect(live.health().warnings).toEqual([]);
    await write(name, { a: null }, 1 - partition);
    await live.sync();
    for (const table of [live, await kafka.table(numbers(name))]) {
      expect(table.get('a')).toBe(1);
      expect(table.health()).toMatchObject({
        isHealthy: true,
        warnings: [expect.stringContaining('also in partition')],
      });
    }
    await kafka.admin.deleteTopics([name]);
    await create(name);
    await live.sync();
    expect(live.health().warnings).toEqual([]);
  });

  test('during an outage, get returns the last values and sync times out', async () => {
    await using kafka = client({ world: createLoopWorld() });
    const table = await kafka.table(await create('outage', { a: 1 }));
    using held = holdRequests(kafka, 'Fetch');
    await held.first;
    await write('outage', { a: 2 });
    await expect(table.sync({ timeoutMs: 50 })).rejects.toMatchObject({ code: 'TIMED_OUT' });
    await expect(table.sync({ signal: AbortSignal.timeout(1) })).rejects.toMatchObject({ name: 'TimeoutError' });
    expect(table.get('a')).toBe(1);
    held.release();
    await table.sync();
    expect(table.get('a')).toBe(2);
  });

  test('set waits for its write even if the broker reports no offset', async ({ skip }) => {
    skip(isApacheKafka(shared));
    await using kafka = client({ world: createLoopWorld() });
    const table = await kafka.table(await create('duplicate'));
    using held = holdRequests(kafka, 'Fetch');
    await held.first;
    // This stands for the first attempt, whose response was lost.
    await write('duplicate', { a: 1 });
    shared.servers.intercept({ api: 'Produce', topic: 'duplicate', times: 1, error: 'DUPLICATE_SEQUENCE_NUMBER' });
    await expect(table.set('a', 1, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'TIMED_OUT' });
  });

  test('the records after an open transaction count as lag, and as a problem after 10 seconds', async () => {
    const world = createNodeWorld();
    let skippedMs = 0;
    const clock = { monotonic: () => world.clock.monotonic() + skippedMs, wall: () => world.clock.wall() };
    await using kafka = client({ world: { ...world, clock } });
    const table = await kafka.table(await create('delayed'));
    const transaction = await openTransaction('delayed');
    await write('delayed', { acknowledged: 1 });
    await eventually(() => expect(table.health().lag).toBe(2));
    skippedMs = 11_000;
    const problem = expect.stringContaining('An open transaction at offset 0 has blocked delayed-0');
    await eventually(() =>
      expect(table.health()).toEqual({ isHealthy: false, problems: [problem], warnings: [], lag: 2 }),
    );
    await transaction.abort();
    await table.sync();
    expect(table.health()).toEqual({ isHealthy: true, problems: [], warnings: [], lag: 0 });
  });

  test('an outage is not reported as an open transaction', async () => {
    const world = createNodeWorld();
    let skippedMs = 0;
    const clock = { monotonic: () => world.clock.monotonic() + skippedMs, wall: () => world.clock.wall() };
    await using kafka = client({ world: { ...world, clock } });
    const table = await kafka.table(await create('silent'));
    const transaction = await openTransaction('silent');
    await eventually(() => expect(table.health().lag).toBe(1));
    skippedMs = 11_000;
    expect(table.health().problems).toEqual([expect.stringContaining('No fetch response')]);
    await transaction.abort();
  });

  test('a failed fetch does not count as a response, even if its backoff is over at once', async () => {
    const world = createNodeWorld();
    let skippedMs = 0;
    const clock = { monotonic: () => world.clock.monotonic() + (skippedMs += 2), wall: () => world.clock.wall() };
    await using kafka = client({ world: { ...world, clock }, retryBackoffMs: 1 });
    const table = await kafka.table(await create('failing'));
    // The broker rejects a future leader epoch with a partition error.
    using _ = vi.spyOn(PartitionBuffer.prototype, 'leaderEpoch', 'get').mockReturnValue(99);
    const refreshes = vi.spyOn(kafka.cluster, 'refreshLeaders');
    const retries = async (): Promise<void> => {
      refreshes.mockClear();
      await eventually(() => expect(refreshes.mock.calls.length).toBeGreaterThan(1));
    };
    await retries();
    skippedMs += 11_000;
    await retries();
    expect(table.health().problems).toEqual([expect.stringContaining('No fetch response')]);
  });

  test('closing the client rejects a pending load and a pending sync', async () => {
    const kafka = client();
    const table = await kafka.table(await create('closed'));
    const transaction = await openTransaction('closed');
    const pending = [table.sync(), kafka.table(numbers('closed'))];
    const rejected = pending.map((one) => expect(one).rejects.toMatchObject({ code: 'CLOSED' }));
    await kafka.close();
    await Promise.all([...rejected, transaction.abort()]);
  });
});

describe('loading', () => {
  test("a load waits for a record that follows another producer's open transaction", async () => {
    const blocked = await create('blocked');
    const transaction = await openTransaction('blocked');
    await write('blocked', { acknowledged: 1 });
    await using kafka = client({ world: createLoopWorld() });
    await expect(kafka.table(blocked, { timeoutMs: 300 })).rejects.toMatchObject({ code: 'TIMED_OUT' });
    const loading = shared.kafka.table(blocked);
    await transaction.abort();
    await using table = await loading;
    expect([...table]).toEqual([['acknowledged', 1]]);
  });

  test('a load finishes if the log is empty, or ends with a marker, aborted records or deleted records', async () => {
    const { kafka } = shared;
    const ends = await create('ends');
    const load = async (): Promise<unknown> => {
      await using table = await kafka.table(ends);
      return [...table];
    };
    expect(await load()).toEqual([]);
    await kafka.producer({ transactionalId: 'marker' }).transaction((one) => one.send(ends, { key: 'a', value: 1 }));
    expect(await load()).toEqual([['a', 1]]);
    await (await openTransaction('ends')).abort();
    expect(await load()).toEqual([['a', 1]]);
    await kafka.admin.deleteRecords({ ends: { 0: Infinity } });
    expect(await load()).toEqual([]);
  });

  test('a failed offset lookup is retried or reported, and never gives an empty table', async ({ skip }) => {
    skip(isApacheKafka(shared));
    const lookup = await create('lookup', { a: 1 });
    shared.servers.intercept({ api: 'ListOffsets', topic: 'lookup', times: 2, error: 'OFFSET_NOT_AVAILABLE' });
    await using table = await shared.kafka.table(lookup);
    expect(table.size).toBe(1);
    using _ = shared.servers.intercept({ api: 'ListOffsets', topic: 'lookup', error: 'TOPIC_AUTHORIZATION_FAILED' });
    await expect(shared.kafka.table(lookup)).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
    await expect(table.sync()).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  });

  test('a missing topic is an error', async () => {
    await using kafka = client({ timeoutMs: 200, world: createLoopWorld() });
    const loading = kafka.table(numbers('missing'), { timeoutMs: Infinity });
    await expect(loading).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' });
  });
});

describe('reloading', () => {
  test('a table reloads if the log start passes its position', async () => {
    await using kafka = client();
    const table = await kafka.table(await create('passed', { gone: 1 }));
    using held = holdRequests(kafka, 'Fetch');
    await held.first;
    await write('passed', { gone: null, kept: 1 });
    await shared.kafka.admin.deleteRecords({ passed: { 0: 2 } });
    held.release();
    await table.sync();
    expect([...table]).toEqual([['kept', 1]]);
  });

  test('a table reloads a recreated topic, and reports only the differences', async () => {
    await using kafka = client();
    const table = await kafka.table(await create('recreated', { same: 1, changed: 1, gone: 1, also: 1 }));
    const changes: TableChange<string, number>[] = [];
    table.onChange((change) => changes.push(change));
    using held = holdRequests(kafka, 'Fetch');
    await held.first;
    await shared.kafka.admin.deleteTopics(['recreated']);
    await create('recreated', { same: 1, changed: 2, added: 1 });
    const synced = table.sync();
    await eventually(() => expect(table.health().problems).toContain('Table recreated is reloading'));
    expect([table.get('gone'), table.position(0)]).toEqual([1, undefined]);
    held.release();
    await synced;
    expect(Object.fromEntries(table)).toEqual({ same: 1, changed: 2, added: 1 });
    expect(changes).toEqual([
      { key: 'gone', value: undefined, previous: 1 },
      { key: 'also', value: undefined, previous: 1 },
      { key: 'changed', value: 2, previous: 1 },
      { key: 'added', value: 1, previous: undefined },
    ]);
  });

  test('a write waits until the table has it, even if the leader changes first', async ({ skip }) => {
    skip(isApacheKafka(shared));
    await using servers = await createCluster({ brokers: 3 });
    await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
    await kafka.admin.createTopics({ moved: { assignment: [[1, 2, 3]], config: unlimited } });
    const table = await kafka.table(numbers('moved'));
    using fetches = holdRequests(kafka, 'Fetch');
    await fetches.first;
    using lookups = servers.intercept({ api: 'ListOffsets', delayMs: 1 });
    const valueAfterWrite = table.set('key', 1).then(() => table.get('key'));
    await expect.poll(() => lookups.requests).not.toEqual([]);
    await servers.stop(1);
    await kafka.admin.listOffsets({ moved: 'latest' });
    fetches.release();
    expect(await valueAfterWrite).toBe(1);
  });

  test('an unclean election drops the lost values, and does not stall a load', async ({ skip }) => {
    skip(isApacheKafka(shared));
    await using servers = await createCluster({ brokers: 3 });
    await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
    const [leader = 0, follower = 0] = [1, 2, 3].filter((id) => id !== servers.controllerId);
    const config = { ...unlimited, 'min.insync.replicas': 1, 'unclean.leader.election.enable': true };
    await kafka.admin.createTopics({ lost: { assignment: [[leader, follower]], config } });
    const table = await kafka.table(numbers('lost'));
    await table.set('kept', 1);
    await servers.stop(follower);
    await table.set('lost', 1);
    await table.set('lost', 2);
    await using other = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
    using held = holdRequests(other, 'Fetch');
    // This load waits for an offset that the new leader's log does not reach.
    const loading = other.table(numbers('lost'));
    await held.first;
    await servers.stop(leader);
    await servers.restart(follower);
    await table.set('new', 1);
    expect(Object.fromEntries(table)).toEqual({ kept: 1, new: 1 });
    expect(table.position(0)).toMatchObject({ offset: 2, leaderEpoch: expect.toSatisfy((epoch) => epoch > 0) });
    held.release();
    expect(Object.fromEntries(await loading)).toEqual({ kept: 1, new: 1 });
  });

  test('a table reloads if compaction has removed a tombstone that it has not read', async ({ skip }) => {
    skip(isApacheKafka(shared));
    await using kafka = client();
    const table = await kafka.table(await create('lagging', { gone: 1, kept: 1 }, compact));
    using held = holdRequests(kafka, 'Fetch');
    await held.first;
    await write('lagging', { gone: null });
    await removeTombstones('lagging');
    held.release();
    await table.sync();
    expect(Object.fromEntries(table)).toEqual({ kept: 1, filler: 0 });
  });

  test('a load that exceeds delete.retention.ms is repeated once, and then fails', async ({ skip }) => {
    skip(isApacheKafka(shared));
    await create('slow', { gone: 1, kept: 1 }, compact);
    await write('slow', { gone: null });
    await removeTombstones('slow');
    const world = createNodeWorld();
    let suspendedMs = 0;
    let loads = 0;
    let slowLoads = 1;
    const clock = { monotonic: () => world.clock.monotonic(), wall: () => world.clock.wall() + suspendedMs };
    await using kafka = client({ world: { ...world, clock } });
    const deserialize = (data: Buffer | null): string => {
      if (String(data) === 'kept' && ++loads <= slowLoads) suspendedMs += 2 * 86_400_000;
      return String(data);
    };
    const slow = topic('slow', { key: { ...string, deserialize }, value: double });
    await kafka.table(slow);
    expect(loads).toBe(2);
    slowLoads = Infinity;
    await expect(kafka.table(slow)).rejects.toThrow(/delete.retention.ms is 86400000/);
    expect(loads).toBe(4);
    using _ = shared.servers.intercept({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
    await expect(kafka.table(slow)).rejects.toThrow(/delete.retention.ms is 86400000/);
  });
});

describe('bad input', () => {
  test('keys are compared by their bytes, and retained bytes are copied', async () => {
    await using table = await shared.kafka.table(topic('raw', { key: bytes, value: bytes }), { create: true });
    // Both keys are invalid UTF-8, and would decode to the same string.
    await table.set(Buffer.of(0xfe), Buffer.from('one'));
    await table.set(Buffer.of(0xff), Buffer.from('two'));
    expect(String(table.get(Buffer.of(0xfe)))).toBe('one');
    expect([...table].flat().map(({ buffer }) => buffer.byteLength)).toEqual([1, 3, 1, 3]);
  });

  test('a null value is a deletion and never reaches the serde', async () => {
    await using table = await shared.kafka.table(topic('nulls', { key: string, value: json() }), { create: true });
    await table.set('a', 1);
    await table.set('a', null);
    expect([table.size, table.health().isHealthy]).toEqual([0, true]);
  });

  test.for([
    ['keyless', { value: '12345678' }],
    ['undecodable', { key: 'a', value: 'short' }],
  ] as const)('a record that is %s fails the table, unless onInvalid is set', async ([name, record]) => {
    await using kafka = client();
    const invalid = await create(name, { a: 1 });
    const table = await kafka.table(invalid);
    await kafka.producer().send(name, record);
    await expect(table.sync()).rejects.toMatchObject({ code: 'INVALID_RECORD' });
    expect(() => table.get('a')).toThrow(`offset 1 of ${name}-0`);
    expect(table.health().isHealthy).toBe(false);
    await expect(kafka.table(invalid)).rejects.toMatchObject({ code: 'INVALID_RECORD' });
    const offsets: number[] = [];
    const tolerant = await kafka.table(invalid, { onInvalid: (_, { offset }) => void offsets.push(offset) });
    expect([offsets, tolerant.get('a')]).toEqual([[1], name === 'keyless' ? 1 : undefined]);
  });

  test('an onInvalid callback that hangs is a health problem, and does not delay close', async () => {
    await using kafka = client();
    const onInvalid = (): Promise<void> => new Promise(() => undefined);
    const table = await kafka.table(await create('hanging'), { onInvalid });
    await kafka.producer().send('hanging', { value: 'keyless' });
    const problem = 'Waiting for onInvalid to accept the record at offset 0 of hanging-0';
    await eventually(() => expect(table.health().problems).toEqual([problem]));
    await table.close();
  });

  test('a temporary failure of a deserializer is retried, and is not passed to onInvalid', async () => {
    await using kafka = client({ retryBackoffMs: 1 });
    await create('flaky', { a: 1 });
    let failures = 2;
    const deserialize = async (data: Buffer | null): Promise<number> => {
      if (failures-- > 0) throw new Error('the registry is down');
      return data?.readDoubleBE() ?? NaN;
    };
    const flaky = topic('flaky', { key: string, value: { ...double, deserialize } });
    expect([...(await kafka.table(flaky, { onInvalid: () => undefined }))]).toEqual([['a', 1]]);
  });

  test('maxBytes counts keys, values and overhead, and frees the bytes of replaced entries', async () => {
    await using kafka = client();
    const table = await kafka.table(await create('limited', { a: 1, b: 1 }), { maxBytes: 2 * (1 + 8 + 128) });
    await table.set('a', 2);
    const tooLarge = { code: 'STATE_TOO_LARGE', message: expect.stringContaining('411 bytes, but maxBytes is 274') };
    await expect(table.set('c', 1)).rejects.toMatchObject(tooLarge);
    await create('deletions');
    await write('deletions', { a: null, b: null, c: 1 });
    expect((await kafka.table(numbers('deletions'), { maxBytes: 1 + 8 + 128 })).size).toBe(1);
  });

  test('maxBytes counts the hidden values of a key that is in several partitions', async () => {
    await shared.kafka.admin.createTopics({ hidden: { partitions: 2, config: unlimited } });
    await Promise.all([0, 1].map((partition) => write('hidden', { a: 1 }, partition)));
    await expect(shared.kafka.table(numbers('hidden'), { maxBytes: 1 + 8 + 128 })).rejects.toThrow('273 bytes');
  });

  test('a null key, an asynchronous key serde and an untyped topic are rejected', async () => {
    await using kafka = client();
    await create('arguments');
    const key = { ...string, serialize: async (text: string) => Buffer.from(text) };
    const table = await kafka.table(topic('arguments', { key }));
    expect(() => table.get('a')).toThrow('synchronous serde');
    await expect(table.delete(null as never)).rejects.toThrow('expected a key that is not null');
    await expect(kafka.table('arguments' as never)).rejects.toThrow('expected a typed topic');
  });
});

test('a table with keyBy cannot write, counts whole keys toward maxBytes and rejects an unusable ID', async () => {
  await using kafka = client();
  const rows = await create('key-by', { ['a'.repeat(1000)]: 1 });
  const keyBy = (key: string): string => key.charAt(0);
  await using table = await kafka.table(rows, { keyBy });
  expect([table.get('ab'), table.has('b'), [...table].length]).toEqual([1, false, 1]);
  // @ts-expect-error the table is read-only
  await expect(table.delete('a')).rejects.toThrow('read-only');
  await expect(kafka.table(rows, { keyBy, maxBytes: 1000 })).rejects.toMatchObject({ code: 'STATE_TOO_LARGE' });
  await expect(kafka.table(rows, { keyBy, onInvalid: () => undefined })).rejects.toThrow('onInvalid');
  await expect(kafka.table(rows, { keyBy: () => undefined as never })).rejects.toThrow('returned undefined');
  await expect(kafka.table(rows, { keyBy: () => 2 ** 53 })).rejects.toThrow('may have been rounded');
});

test('a keyBy that throws is reported with the table and the key', async () => {
  await using kafka = client();
  const rows = await create('key-by-throws', { seven: 1 });
  await expect(kafka.table(rows, { keyBy: (key) => BigInt(key) })).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining(`keyBy of table ${rows.name} failed for the key 'seven'`),
    cause: expect.any(SyntaxError),
  });
});

test('a table rejects a topic whose retention deletes keys, unless it is also compacted', async () => {
  await using kafka = client();
  await kafka.admin.createTopics({
    timed: {},
    sized: { config: { ...unlimited, 'retention.bytes': 1e9 } },
    expiring: { config: { 'cleanup.policy': 'compact,delete' } },
  });
  for (const name of ['timed', 'sized']) {
    const fix = `"tidelog configs alter --topic ${name} --add-config cleanup.policy=compact"`;
    await expect(kafka.table(numbers(name), { create: true })).rejects.toThrow(fix);
  }
  expect((await kafka.table(numbers('expiring'))).size).toBe(0);
});

test('a table needs no permission to describe the configuration', async () => {
  await using servers = await createCluster({ topics: { secret: {} } });
  await using kafka = new Kafka(servers.bootstrap);
  const denial = servers.intercept({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect((await kafka.table(numbers('secret'))).size).toBe(0);
  expect(denial.requests).toHaveLength(1);
});
