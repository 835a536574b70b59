import { createNodeWorld, silentLogger } from '@tidelog/base';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  double,
  json,
  Kafka,
  KafkaError,
  string,
  topic,
  type ConsumerOptions,
  type State,
  type StatefulOptions,
} from '../../index.ts';
import { holdRequests } from '../../testing/held-requests.ts';
import { eventually, isApacheKafka } from '../../testing/share-groups.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';

const settings = {
  'group.consumer.min.heartbeat.interval.ms': 50,
  'group.consumer.heartbeat.interval.ms': 50,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};
const shared = shareCluster({ brokers: 1, settings });

const compact = { 'cleanup.policy': 'compact' };

/** Creates an input topic. Its workers count the records of each key, in a group with the topic's name. */
async function counting(name: string, partitions = 1) {
  const input = topic(name, { key: string, value: string });
  const changelog = topic(`${name}-counts`, { key: string, value: double });
  await shared.kafka.admin.createTopics({ [name]: { partitions } });
  const send = async (keys: string, partition = 0): Promise<void> => {
    await using producer = shared.kafka.producer();
    await producer.send(
      input,
      Array.from(keys, (key) => ({ key, value: '', partition })),
    );
  };
  const counts = async (): Promise<Record<string, number>> => {
    await using table = await shared.kafka.table(changelog);
    return Object.fromEntries(table);
  };
  const worker = (id = 'worker', options: Partial<Omit<ConsumerOptions, 'topics'>> = {}) => {
    const world = createNodeWorld();
    let skippedMs = 0;
    const clock = { monotonic: () => world.clock.monotonic() + skippedMs, wall: () => world.clock.wall() };
    const common = { brokers: shared.servers.bootstrap, logger: silentLogger, retryBackoffMs: 10 };
    const kafka = new Kafka({ ...common, world: { ...world, clock } });
    onTestFinished(() => kafka.close());
    const consumer = kafka.consumer({ group: name, topics: [input], maxFetchWaitMs: 50, ...options });
    const producer = kafka.producer({ transactionalId: `${name}-${id}` });
    const run = (after?: (state: State<string, number>) => unknown, more?: Partial<StatefulOptions<string, number>>) =>
      consumer.transform(
        producer,
        (batch, _, state) => {
          for (const { key } of batch) state.set(key, (state.get(key) ?? 0) + 1);
          return after?.(state);
        },
        { state: changelog, ...more },
      );
    return { kafka, consumer, producer, run, skipTime: (ms: number) => (skippedMs += ms) };
  };
  /** Runs a new worker until it has processed the input. */
  const drain = async (...args: Parameters<ReturnType<typeof worker>['run']>): Promise<void> => {
    const { kafka, run } = worker('worker', { stopAtEnd: true });
    await using _ = kafka;
    await run(...args);
  };
  const reaches = (expected: Record<string, number>) =>
    eventually(async () => expect(await counts()).toEqual(expected));
  return { input, changelog, send, counts, worker, drain, reaches };
}

/** Makes the client's next commit fail with COMMIT_UNKNOWN, either before or after it has reached the broker. */
function loseCommit({ cluster }: Kafka, when: 'before' | 'after'): void {
  const request = cluster.request.bind(cluster);
  const spy = vi.spyOn(cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (api.name !== 'EndTxn') return await request(target, api, body, options);
    spy.mockRestore();
    if (when === 'after') await request(target, api, body, options);
    throw new KafkaError('TIMED_OUT', 'EndTxn timed out');
  });
}

describe('exactly once', () => {
  test('the state survives a restart, with one changelog record per changed key and batch', async () => {
    const { changelog, send, counts, drain } = await counting('restart', 2);
    await send('aaba', 0);
    await send('c', 1);
    await drain();
    const written: string[] = [];
    await using reader = shared.kafka.consumer({ topics: [changelog], stopAtEnd: true });
    expect(await counts()).toEqual({ a: 3, b: 1, c: 1 });
    for await (const { partition, key } of reader) written.push(`${partition}${key}`);
    expect(written.sort()).toEqual(['0a', '0b', '1c']);
    await send('ad', 0);
    let seen: unknown;
    await drain((state) => {
      state.delete('b');
      seen = Object.fromEntries(state);
    });
    expect(seen).toEqual({ a: 4, d: 1 });
    await send('b', 0);
    await drain();
    expect(await counts()).toEqual({ a: 4, b: 1, c: 1, d: 1 });
  });

  test('the changes of an aborted batch are discarded', async () => {
    const { send, counts, drain } = await counting('aborted');
    await send('aa');
    let calls = 0;
    const abortSecond = (): void => {
      if (++calls === 2) throw new KafkaError('TRANSACTION_ABORTABLE', 'abort');
    };
    await drain(abortSecond, { maxMessages: 1 });
    expect([calls, await counts()]).toEqual([3, { a: 2 }]);
  });

  test.for(['before', 'after'] as const)('a commit that times out %s it arrives is counted once', async (when) => {
    const { send, counts, worker } = await counting(`unknown-${when}`);
    await send('aaa');
    const { kafka, run } = worker('worker', { stopAtEnd: true });
    let calls = 0;
    await run(() => ++calls === 2 && loseCommit(kafka, when), { maxMessages: 1 });
    expect([calls, await counts()]).toEqual([when === 'before' ? 4 : 3, { a: 3 }]);
  });

  test('a worker that is paused in a batch restores its partition after another worker has owned it', async () => {
    const { send, worker, reaches } = await counting('zombie');
    const entered = Promise.withResolvers<void>();
    const resumed = Promise.withResolvers<void>();
    await send('a');
    const paused = worker('paused');
    const running = paused.run(() => (entered.resolve(), resumed.promise));
    await entered.promise;
    using heartbeats = holdRequests(paused.kafka, 'ConsumerGroupHeartbeat');
    await heartbeats.first;
    await shared.kafka.admin.removeMembersFromConsumerGroup('zombie');
    await send('a');
    const other = worker('other', { stopAtEnd: true });
    await other.run();
    await other.kafka.close();
    resumed.resolve();
    heartbeats.release();
    await send('a');
    await reaches({ a: 3 });
    await paused.consumer.close();
    await running;
  });

  test("a restore waits for the previous owner's pending commit", async () => {
    const { send, counts, worker } = await counting('pending');
    await send('aa');
    const former = worker('former', { partitions: [0] });
    using commit = holdRequests(former.kafka, 'EndTxn');
    const stop = new AbortController();
    const committing = former.run(() => stop.abort(), { maxMessages: 1, signal: stop.signal });
    await commit.first;
    const next = worker('next', { partitions: [0], stopAtEnd: true });
    const running = next.run();
    await eventually(() =>
      expect(next.consumer.health().problems.join()).toContain('Restoring the state of pending-0'),
    );
    commit.release();
    await Promise.all([committing, running]);
    expect(await counts()).toEqual({ a: 2 });
  });
});

describe('restoring', () => {
  test('a rebalance cancels only the restores of revoked partitions', async () => {
    const { changelog, send, worker, drain, reaches } = await counting('moving', 2);
    await Promise.all([send('a', 0), send('b', 1)]);
    await drain();
    await Promise.all([send('a', 0), send('b', 1)]);
    const first = worker('first');
    const closed = vi.spyOn(first.kafka.cluster, 'closeConnections');
    using fetches = holdRequests(first.kafka, 'Fetch', changelog.name);
    const running = [first.run()];
    await fetches.first;
    await eventually(() => expect(first.consumer.health().problems).toHaveLength(2));
    // The application's `resume` must not deliver records before the state is there.
    first.consumer.resume('moving');
    const second = worker('second');
    running.push(second.run());
    await eventually(() => expect(second.consumer.assignment.get('moving')).toHaveLength(1));
    const isFirstKept = first.consumer.assignment.get('moving')?.[0] === 0;
    await reaches(isFirstKept ? { a: 1, b: 2 } : { a: 2, b: 1 });
    expect(closed).toHaveBeenCalledTimes(1);
    fetches.release();
    await reaches({ a: 2, b: 2 });
    expect(first.consumer.health().problems).toEqual([]);
    await Promise.all([first.consumer.close(), second.consumer.close(), ...running]);
  });

  test('a restore that waits for an open transaction does not pause other partitions', async () => {
    const { changelog, send, counts, worker } = await counting('waiting', 2);
    await shared.kafka.admin.createTopics({ [changelog.name]: { partitions: 2, config: compact } });
    await Promise.all([send('a', 0), send('b', 1)]);
    await shared.kafka.admin.alterConsumerGroupOffsets('waiting', { waiting: { 0: 0 } });
    const { run } = worker('worker', { stopAtEnd: true });
    const processed = Promise.withResolvers<unknown>();
    let running: Promise<void> | undefined;
    await shared.kafka.producer({ transactionalId: 'waiting-seed' }).transaction(async (transaction) => {
      await transaction.send(changelog, { partition: 0, key: 'a', value: 10 });
      running = run((state) => processed.resolve([...state]));
      expect(await processed.promise).toEqual([['b', 1]]);
    });
    await running;
    expect(await counts()).toEqual({ a: 11, b: 1 });
  });

  test('a failed offset lookup is an error, not empty state', async ({ skip }) => {
    skip(isApacheKafka(shared));
    const { changelog, send, drain } = await counting('lookup');
    await send('a');
    const error = 'TOPIC_AUTHORIZATION_FAILED';
    using _ = shared.servers.intercept({ api: 'ListOffsets', topic: changelog.name, error });
    await expect(drain()).rejects.toMatchObject({ code: error });
  });

  test('a deleted changelog is rejected until the offsets are reset', async () => {
    const { changelog, send, counts, drain } = await counting('deleted');
    await send('aa');
    await drain();
    await shared.kafka.admin.deleteTopics([changelog.name]);
    await send('a');
    await expect(drain()).rejects.toMatchObject({ code: 'STATE_LOST' });
    await shared.kafka.admin.alterConsumerGroupOffsets('deleted', { deleted: { 0: 0 } });
    await drain();
    expect(await counts()).toEqual({ a: 3 });
  });

  test('a changelog that lacks the last committed record is rejected', async () => {
    const { changelog, send, drain } = await counting('shortened');
    const { admin } = shared.kafka;
    await send('a');
    await drain();
    const setPolicy = async (policy: string): Promise<void> => {
      await admin.alterConfig({ topic: changelog.name }, { 'cleanup.policy': policy });
      const described = () => admin.describeConfig({ topic: changelog.name });
      await eventually(async () => expect((await described())['cleanup.policy']?.value).toBe(policy));
    };
    await setPolicy('delete');
    await eventually(() => admin.deleteRecords({ [changelog.name]: { 0: 1 } }));
    await setPolicy('compact');
    await send('a');
    await expect(drain()).rejects.toThrow('end at offset 0, expected at least 1');
  });

  test('a group that has lost its offsets does not count the input again', async () => {
    const { send, counts, drain } = await counting('expired');
    await send('aa');
    await drain();
    await shared.kafka.admin.deleteConsumerGroups(['expired']);
    await expect(drain()).rejects.toThrow('the group has no committed offset');
    await shared.kafka.admin.alterConsumerGroupOffsets('expired', { expired: { 0: 2 } });
    await send('a');
    await drain();
    expect(await counts()).toEqual({ a: 3 });
  });

  test('a changelog that another group writes to is rejected', async () => {
    const { send, worker, drain } = await counting('shared');
    await send('a');
    await drain();
    const other = () => worker('other', { group: 'shared-other', stopAtEnd: true }).run();
    await shared.kafka.admin.alterConsumerGroupOffsets('shared-other', { shared: { 0: 0 } });
    await other();
    await send('a');
    await expect(drain()).rejects.toThrow('end at offset 3, expected at most 1');
  });

  test('a worker that looked up its offset before another worker committed does not count twice', async () => {
    const { changelog, send, counts, worker } = await counting('overtaken');
    await send('a');
    const late = worker('late', { partitions: [0], stopAtEnd: true });
    using lookup = holdRequests(late.kafka, 'ListOffsets', changelog.name);
    const running = late.run();
    await lookup.first;
    await worker('early', { partitions: [0], stopAtEnd: true }).run();
    lookup.release();
    await running;
    expect(await counts()).toEqual({ a: 1 });
  });

  test('commit() keeps the metadata that the last transaction committed', async () => {
    const { send, counts, worker, drain } = await counting('recommitted');
    await send('a');
    await drain();
    await send('a');
    const { kafka, consumer, run } = worker('worker', { partitions: [0] });
    const stop = new AbortController();
    await run(() => stop.abort(), { signal: stop.signal });
    await consumer.commit();
    await kafka.close();
    await send('a');
    await drain();
    expect(await counts()).toEqual({ a: 3 });
  });

  test.for(['commit', 'offsets', 'run', 'transform'] as const)(
    '%s keeps the metadata at a later offset',
    async (way) => {
      const name = `kept-${way}`;
      const { input, worker } = await counting(name);
      const committed = async () => (await shared.kafka.admin.listConsumerGroupOffsets([name]))[name]?.[name]?.[0];
      const source = shared.kafka.producer({ transactionalId: `${name}-source` });
      const send = () => source.transaction((transaction) => transaction.send(input, { key: 'a', value: '' }));
      await send();
      const { consumer, producer, run } = worker('worker', { partitions: [0] });
      const stop = new AbortController();
      const running = run(undefined, { signal: stop.signal });
      await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 2, committed: 1 }]));
      stop.abort();
      await running;
      await send();
      if (way === 'commit') await consumer.commit();
      if (way === 'offsets') await consumer.commit([{ topic: name, partition: 0, offset: 3 }]);
      if (way === 'run') await consumer.run(() => consumer.stop());
      if (way === 'transform') await consumer.transform(producer, () => consumer.stop());
      await consumer.close();
      const kept = { offset: way === 'commit' ? 2 : 3, metadata: expect.stringMatching(/^changelog:/) };
      await eventually(async () => expect(await committed()).toMatchObject(kept));
    },
  );

  test('partitions that are added to both the input and the changelog are rejected until a reset', async () => {
    const { changelog, send, counts, worker, drain, reaches } = await counting('grown');
    const { admin } = shared.kafka;
    await send('a');
    const { kafka, run } = worker();
    const entered = Promise.withResolvers<void>();
    const resumed = Promise.withResolvers<void>();
    const running = run((state) => state.get('b') && (entered.resolve(), resumed.promise));
    await reaches({ a: 1 });
    await send('b');
    await entered.promise;
    const grown = ['grown', changelog.name];
    await admin.createPartitions({ grown: 2, [changelog.name]: 2 });
    await eventually(async () => {
      await kafka.cluster.metadata.refresh(grown);
      expect(grown.map((name) => kafka.cluster.metadata.topic(name)?.partitions.length)).toEqual([2, 2]);
    });
    resumed.resolve();
    const lost = { code: 'STATE_LOST', message: expect.stringContaining('grown has 2 partitions, expected 1') };
    await expect(running).rejects.toMatchObject(lost);
    await kafka.close();
    await send('c', 1);
    // The new partition has no committed offset that could show the change.
    await expect(worker('new', { partitions: [1], stopAtEnd: true }).run()).rejects.toMatchObject(lost);
    expect(await counts()).toEqual({ a: 1 });
    await admin.alterConsumerGroupOffsets('grown', { grown: { 0: 1 } });
    await drain();
    expect(await counts()).toEqual({ a: 1, b: 1, c: 1 });
  });

  test('partitions that are added after a reset are rejected, even if no batch has committed since', async () => {
    const { changelog, send, worker, drain } = await counting('regrown');
    const { admin } = shared.kafka;
    await send('a');
    await drain();
    await admin.alterConsumerGroupOffsets('regrown', { regrown: { 0: 1 } });
    await drain();
    await admin.createPartitions({ regrown: 2, [changelog.name]: 2 });
    await send('a', 1);
    await expect(worker('new', { stopAtEnd: true }).run()).rejects.toThrow('regrown has 2 partitions, expected 1');
  });

  test('a stopped worker starts over after both topics were recreated', async () => {
    const { changelog, send, counts, worker } = await counting('renewed');
    await send('aa');
    const { kafka, consumer, run } = worker('worker', { partitions: [0] });
    const stop = new AbortController();
    await run(() => stop.abort(), { signal: stop.signal });
    await shared.kafka.admin.deleteTopics(['renewed', changelog.name]);
    await shared.kafka.admin.createTopics({ renewed: { partitions: 1 } });
    await send('b');
    await kafka.cluster.metadata.refresh(['renewed', changelog.name]);
    await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 0, committed: -1, lag: 1 }]));
    await run(() => consumer.stop());
    expect(await counts()).toEqual({ b: 1 });
  });

  test.for(['earliest', 'latest'] as const)('a stopped worker from %s follows an offset reset', async (from) => {
    const name = `reset-${from}`;
    const { changelog, send, counts, worker } = await counting(name);
    await send('aa');
    const { run } = worker('worker', { partitions: [0], stopAtEnd: true, from });
    await run();
    if (from === 'earliest') await shared.kafka.admin.deleteTopics([changelog.name]);
    await shared.kafka.admin.alterConsumerGroupOffsets(name, { [name]: { 0: 0 } });
    await run();
    expect(await counts()).toEqual({ a: 2 });
  });

  test('each seek between two runs skips a record, and keeps the metadata', async () => {
    const { send, counts, worker, drain } = await counting('skipped');
    const committed = async () => (await shared.kafka.admin.listConsumerGroupOffsets(['skipped']))['skipped'];
    await send('a');
    await drain();
    await send('bcd');
    const metadata = expect.stringMatching(/^changelog:/);
    const { consumer, run } = worker('worker', { partitions: [0], stopAtEnd: true });
    const fail = () => expect(run(() => Promise.reject(new Error('poison')))).rejects.toThrow('poison');
    await fail();
    consumer.seek('skipped', 0, 2);
    await fail();
    expect((await committed())?.['skipped']?.[0]).toMatchObject({ offset: 2, metadata });
    consumer.seek('skipped', 0, 3);
    await run();
    expect(await counts()).toEqual({ a: 1, d: 1 });
  });

  test('a second run detects a truncated input again', async ({ skip }) => {
    skip(isApacheKafka(shared));
    const { send, worker } = await counting('diverged');
    await send('a');
    await shared.servers.stop(1);
    await shared.servers.restart(1);
    await send('bc');
    // An unclean election leaves such a commit: it is beyond the end of its leader epoch.
    const commit = { topic: 'diverged', partition: 0, offset: 2, leaderEpoch: 0 };
    const former = shared.kafka.producer({ transactionalId: 'diverged-former' });
    await former.transaction((transaction) => transaction.commitOffsets('diverged', [commit]));
    const { run } = worker('worker', { partitions: [0], stopAtEnd: true });
    await expect(run()).rejects.toThrow('moved back to offset 1');
    await expect(run()).rejects.toThrow('moved back to offset 1');
  });

  test('a second run that resumes after a transaction marker keeps the leader epoch of its position', async () => {
    const { input, worker } = await counting('marked');
    const source = shared.kafka.producer({ transactionalId: 'marked-source' });
    await source.transaction((transaction) => transaction.send(input, { key: 'a', value: '' }));
    const { kafka, consumer, run } = worker('worker', { partitions: [0] });
    for (let round = 0; round < 2; round++) {
      const stop = new AbortController();
      const running = run(undefined, { signal: stop.signal });
      await eventually(() => expect([consumer.health().problems, consumer.lag()[0]?.processed]).toEqual([[], 2]));
      stop.abort();
      await running;
    }
    const request = vi.spyOn(kafka.cluster, 'request');
    await consumer.commit();
    // Without the epoch, the consumer could not detect a truncation below this offset.
    const [, , body] = request.mock.calls.find(([, api]) => api.name === 'OffsetCommit') ?? [];
    expect(body).toMatchObject({ topics: [{ partitions: [{ committedOffset: 2, committedLeaderEpoch: 0 }] }] });
  });

  test('a group that has committed only its starting offset rejects the records of another group', async () => {
    const { send, worker, drain } = await counting('started');
    const late = { group: 'started-late', from: 'latest', stopAtEnd: true } as const;
    const { consumer, run } = worker('late', late);
    await run();
    await consumer.close();
    await send('a');
    await drain();
    await expect(worker('late', late).run()).rejects.toThrow('expected at most 0');
  });

  test('an input that ends before the committed offset is not counted again', async () => {
    const { send, counts, worker, drain } = await counting('truncated');
    await send('aa');
    await drain();
    await shared.kafka.admin.alterConsumerGroupOffsets('truncated', { truncated: { 0: 3 } });
    const { consumer, run } = worker();
    await expect(run(() => consumer.stop())).rejects.toThrow('moved back to offset 0, but the state includes');
    expect(await counts()).toEqual({ a: 2 });
  });

  test('unprocessed input that was deleted is an error, unless outOfRange is reset', async () => {
    const { send, counts, worker } = await counting('outrun');
    const drain = async (options: Parameters<typeof worker>[1] = {}): Promise<void> => {
      const { kafka, run } = worker('worker', { partitions: [0], stopAtEnd: true, ...options });
      await run().finally(() => kafka.close());
    };
    await send('a');
    await drain();
    await send('bc');
    await shared.kafka.admin.deleteRecords({ outrun: { 0: 2 } });
    for (const options of [{}, { from: 'latest' }, { outOfRange: 'error' }, {}] as const) {
      const message = expect.stringContaining("Reset the group's offsets, or set outOfRange to 'reset'") as string;
      await expect(drain(options)).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE', message });
    }
    await drain({ outOfRange: 'reset' });
    expect(await counts()).toEqual({ a: 1, c: 1 });
  });

  test('the position of an idle partition is committed again, with its metadata', async () => {
    const { input, send, counts, worker, drain } = await counting('idle');
    const { admin } = shared.kafka;
    const committed = async () => (await admin.listConsumerGroupOffsets(['idle']))['idle']?.['idle']?.[0];
    const source = shared.kafka.producer({ transactionalId: 'idle-source' });
    await source.transaction((transaction) => transaction.send(input, { key: 'a', value: '' }));
    const { kafka, consumer, run, skipTime } = worker('worker', { partitions: [0], commitIntervalMs: 20 });
    const running = run();
    await eventually(() => expect(consumer.lag()).toMatchObject([{ processed: 2, committed: 1 }]));
    await eventually(async () => expect(await committed()).toMatchObject({ offset: 1 }));
    const metadata = (await committed())?.metadata;
    skipTime(600_000);
    await eventually(async () => expect(await committed()).toMatchObject({ offset: 2, metadata }));
    await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 2 }]));
    await consumer.close();
    await running;
    await kafka.close();
    await send('a');
    await drain();
    expect(await counts()).toEqual({ a: 2 });
  });

  test('aborted batches, batches without changes and compaction do not make the state look lost', async () => {
    const { changelog, send, counts, worker, drain } = await counting('ordinary');
    const config = { ...compact, 'max.compaction.lag.ms': 1000, 'delete.retention.ms': 60_000 };
    await shared.kafka.admin.createTopics({ [changelog.name]: { config } });
    const abortAfterWriting = async (): Promise<void> => {
      const { kafka, run } = worker();
      await using _ = kafka;
      const request = kafka.cluster.request.bind(kafka.cluster);
      vi.spyOn(kafka.cluster, 'request').mockImplementation((target, api, body, options) =>
        api.name === 'TxnOffsetCommit' ? Promise.reject(new Error('crash')) : request(target, api, body, options),
      );
      await expect(run()).rejects.toThrow('crash');
    };
    const roller = shared.kafka.producer({ transactionalId: 'ordinary-roller' });
    const compactChangelog = async (): Promise<void> => {
      for (let round = 0; round < 4 && !isApacheKafka(shared); round++) {
        await shared.servers.clock.advance({ minutes: 2 });
        // Only an append rolls the active segment.
        const aborted = roller.transaction(async (transaction) => {
          await transaction.send(changelog, { key: 'a', value: 0, timestamp: shared.servers.clock.now() });
          throw new Error('abort');
        });
        await expect(aborted).rejects.toThrow('abort');
      }
    };
    await send('ab');
    await abortAfterWriting();
    await drain();
    await send('b');
    await abortAfterWriting();
    await compactChangelog();
    await drain((state) => state.set('b', 1));
    await send('b');
    await drain((state) => state.delete('b'));
    await compactChangelog();
    if (!isApacheKafka(shared)) expect(await shared.servers.records(changelog.name)).toHaveLength(1);
    await send('a');
    await drain();
    expect(await counts()).toEqual({ a: 2 });
  });

  test.for(['input', 'changelog'] as const)('a running worker fails if its %s is recreated', async (which) => {
    const job = await counting(`recreated-${which}`);
    await job.send('a');
    const failed = job
      .worker()
      .run()
      .catch((error: unknown) => error);
    await job.reaches({ a: 1 });
    const { name } = job[which];
    await shared.kafka.admin.deleteTopics([name]);
    await shared.kafka.admin.createTopics({ [name]: { config: compact } });
    await job.send('a');
    expect(await failed).toMatchObject({ code: 'STATE_LOST' });
  });
});

describe('health', () => {
  test.for(['transform', 'run', 'runBatches'] as const)('a rejected %s is a problem until the next', async (way) => {
    const { send, worker } = await counting(`failed-${way}`);
    await send('a');
    const { consumer, run } = worker('worker', { stopAtEnd: true });
    const read = (handler: () => unknown) =>
      way === 'transform' ? run(handler) : consumer[way](handler, { attempts: 1 });
    await expect(read(() => Promise.reject(new Error('poison')))).rejects.toThrow('poison');
    expect(consumer.health().problems).toEqual([expect.stringMatching(/not being read.*poison/)]);
    let problems: unknown;
    await read(() => (problems = consumer.health().problems));
    expect([problems, consumer.health().problems]).toEqual([[], []]);
  });

  test.for(['loop', 'batches', 'stream'] as const)('%s reports its own error, but not a break', async (way) => {
    const name = `invalid-${way}`;
    const { send } = await counting(name);
    await send('1');
    await send('{');
    const topics = [topic(name, { key: json(), value: string })];
    await using consumer = shared.kafka.consumer({ topics, maxFetchWaitMs: 20 });
    const read = async (isFirstOnly: boolean): Promise<void> => {
      const open = () => {
        if (way === 'loop') return consumer;
        return way === 'stream' ? consumer.stream() : consumer.batches({ maxMessages: 1 });
      };
      const source = open();
      for await (const _ of source) if (isFirstOnly) break;
    };
    await read(true);
    expect(consumer.health().problems).toEqual([]);
    await expect(read(false)).rejects.toMatchObject({ code: 'INVALID_RECORD' });
    expect(consumer.health().problems).toEqual([expect.stringContaining('not being read after an error')]);
  });

  test('a transaction that blocks the input is a problem after 15 minutes', async () => {
    const { input, worker } = await counting('hanging');
    const { consumer, run, skipTime } = worker('worker', { partitions: [0] });
    const running = run();
    const fetchAfter = async (ms: number): Promise<void> => {
      skipTime(ms);
      await eventually(() => expect(consumer.lag()[0]?.ageMs).toBeLessThan(10_000));
    };
    await shared.kafka.producer({ transactionalId: 'hanging-source' }).transaction(async (transaction) => {
      await transaction.send(input, { key: 'a', value: '' });
      // The first response may be from before the transaction.
      for (const ms of [60_000, 60_000, 600_000]) await fetchAfter(ms);
      await eventually(() => expect(consumer.health().problems).toEqual([]));
      await fetchAfter(301_000);
      expect(consumer.health().problems).toEqual([expect.stringContaining('at offset 0 has blocked hanging-0')]);
    });
    await eventually(() => expect(consumer.health().problems).toEqual([]));
    await Promise.all([consumer.close(), running]);
  });

  test('an unavailable transaction coordinator is a problem while no batch is in progress', async () => {
    const { send, worker, reaches } = await counting('coordinator');
    const { kafka, consumer, run, skipTime } = worker('worker', { partitions: [0] });
    await send('a');
    const running = run();
    await eventually(() => expect(consumer.lag()).toMatchObject([{ committed: 1 }]));
    const request = kafka.cluster.request.bind(kafka.cluster);
    const outage = vi.spyOn(kafka.cluster, 'request').mockImplementation(async (target, api, body, options) => {
      if (api.name !== 'EndTxn') return await request(target, api, body, options);
      throw new KafkaError('TIMED_OUT', 'EndTxn timed out', { retriable: true });
    });
    skipTime(600_000);
    await eventually(() => expect(consumer.health().problems.join()).toContain('Cannot begin a transaction'));
    outage.mockRestore();
    await send('a');
    await reaches({ a: 2 });
    expect(consumer.health().problems).toEqual([]);
    await Promise.all([consumer.close(), running]);
  });
});

describe('bad input', () => {
  test('mutating a value does not change the state, and the state is closed after the handler', async () => {
    const { send, worker } = await counting('mutated');
    await send('aa');
    const { consumer, producer } = worker('worker', { stopAtEnd: true });
    const seen: unknown[] = [];
    let retained: State<string, number[]> | undefined;
    await consumer.transform(
      producer,
      (_, __, state) => {
        const list = [1];
        if (retained === undefined) state.set('list', list);
        list.push(2);
        state.get('list')?.push(3);
        seen.push(state.get('list'));
        retained = state;
      },
      { state: topic('mutated-lists', { key: string, value: json<number[]>() }), maxMessages: 1 },
    );
    expect(seen).toEqual([[1], [1]]);
    expect(() => retained?.set('list', [])).toThrow('state is closed');
  });

  test('a batch that exceeds maxBytes is aborted, and committed state is restorable within the limit', async () => {
    const { send, counts, drain } = await counting('limited');
    const limit = { maxBytes: 1 + 8 + 128 };
    await send('a');
    await drain(undefined, limit);
    await send('b');
    await expect(drain(undefined, limit)).rejects.toThrow('274 bytes, but maxBytes is 137');
    await drain((state) => state.delete('a'), limit);
    await send('b');
    await expect(drain(undefined, { maxBytes: 1 })).rejects.toMatchObject({ code: 'STATE_TOO_LARGE' });
    await drain(undefined, limit);
    expect(await counts()).toEqual({ b: 2 });
  });

  test('a changelog with another partition count or cleanup policy is rejected', async () => {
    const { drain } = await counting('mismatched');
    const config = { 'cleanup.policy': 'compact,delete' };
    await shared.kafka.admin.createTopics({ wide: { partitions: 2, config: compact }, expiring: { config } });
    const using = (name: string) => drain(undefined, { state: topic(name, { key: string, value: double }) });
    await expect(using('wide')).rejects.toThrow('has 2 partitions, expected 1');
    await expect(using('expiring')).rejects.toThrow('cleanup.policy=compact,delete, expected compact');
  });

  test('several inputs, an asynchronous serde, seek, commit and subscribe are rejected', async () => {
    const { changelog, send, worker } = await counting('rejected');
    await send('a');
    const { kafka, consumer, producer, run } = worker();
    for (const topics of [['rejected', 'other'], [/rejected/], [changelog.name]]) {
      const several = kafka.consumer<string | RegExp>({ group: 'several', topics });
      await expect(several.transform(producer, () => undefined, { state: changelog })).rejects.toThrow('exactly one');
    }
    const value = { ...double, serialize: async () => Buffer.alloc(8) };
    await expect(run(undefined, { state: { ...changelog, value } })).rejects.toThrow('synchronous serde');
    await expect(run(() => consumer.seek('rejected', 0, 0))).rejects.toThrow('Cannot call seek()');
    await expect(run(() => consumer.commit())).rejects.toThrow('Cannot call commit()');
    await expect(run(() => consumer.subscribe([]))).rejects.toThrow('Cannot call subscribe()');
  });
});
