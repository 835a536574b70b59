import { expect, test } from 'vitest';
import { metadataTopicId, randomUuid, SeededRandom, silentLogger, zeroUuid, type LogFields } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { defaultLogConfig, LogStore } from '@tidelog/log';
import type { RequestOf, Vote } from '@tidelog/protocol';
import { parseRejectedVotes } from './rpc/describe-quorum.ts';
import { writeVoteRequest } from './rpc/vote.ts';
import { NotLeaderError, RaftUnavailableError } from './not-leader-error.ts';
import { encodeBatch } from './storage/batch-codec.ts';
import { memoryWorld, openNode, Recorder } from './testing/node-fixture.ts';

const directory = '/a';
const file = (name: string): string => `${directory}/__cluster_metadata-0/${name}`;

test('a single voter becomes leader immediately and keeps committed records across a restart', async () => {
  const world = memoryWorld();
  const first = await openNode({ world, directory, config: { electionTimeoutMs: 60_000, fetchTimeoutMs: 60_000 } });
  const recorder = new Recorder();
  first.node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  expect(recorder.leaders).toEqual([{ leaderId: 1, epoch: 1, isLeader: true }]);
  expect(first.node.append([Buffer.from('a'), Buffer.from('b')], { epoch: 1 })).toEqual({
    baseOffset: 1,
    lastOffset: 2,
  });
  expect(first.node.append([Buffer.from('c')], { epoch: 1 })).toEqual({ baseOffset: 3, lastOffset: 3 });
  await recorder.until(({ values }) => values.length === 3);
  expect(recorder.batches.map(({ baseOffset, lastOffset }) => [baseOffset, lastOffset])).toEqual([
    [0, 0],
    [1, 2],
    [3, 3],
  ]);
  expect(() => first.node.append([Buffer.from('x')], { epoch: 7 })).toThrow(NotLeaderError);
  await first.close();
  const state: unknown = JSON.parse(world.disk.readFile(file('quorum-state')).toString());
  expect(state).toMatchObject({ leaderId: 1, leaderEpoch: 1, data_version: 0 });

  world.disk.crash(new SeededRandom(1));
  const second = await openNode({ world, directory });
  const again = new Recorder();
  second.node.subscribe(again);
  await again.until(({ leaders }) => leaders.length > 0);
  expect(again.values).toEqual(['a', 'b', 'c']);
  expect(again.leaders).toEqual([{ leaderId: 1, epoch: 2, isLeader: true }]);
  expect(second.failures).toEqual([]);
  await second.close();
});

test('snapshot retention terminates when a snapshot completes after shutdown', async () => {
  const memory = memoryWorld();
  let jumpMs = 0;
  const clock = { monotonic: () => memory.clock.monotonic(), wall: () => memory.clock.wall() + jumpMs };
  const world = { ...memory, clock };
  const fixture = await openNode({ world, directory, config: { retentionMs: 60_000 } });
  const { node } = fixture;
  const recorder = new Recorder();
  node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  for (let offset = 1; offset <= 3; offset++) {
    node.append([Buffer.from('a')], { epoch: 1 });
    await recorder.until(({ values }) => values.length === offset);
    if (offset < 3) await node.createSnapshot({ offset: offset + 1, epoch: 1 }, []);
  }
  jumpMs = 1e9;
  const late = node.createSnapshot({ offset: 4, epoch: 1 }, []);
  await node.shutdown();
  expect(await late).toBe(true);
  await fixture.close();
});

test('a new listener receives the latest snapshot and then the records after it', async () => {
  const world = memoryWorld();
  const first = await openNode({ world, directory, config: { maxBytesBetweenSnapshots: 200 } });
  const recorder = new Recorder();
  first.node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  first.node.append([Buffer.from('a'), Buffer.alloc(200, 'b')], { epoch: 1 });
  await recorder.until(({ snapshotsDue }) => snapshotsDue === 1);
  expect(await first.node.createSnapshot({ offset: 3, epoch: 1 }, [Buffer.from('all')])).toBe(true);
  expect(await first.node.createSnapshot({ offset: 3, epoch: 1 }, [])).toBe(false);
  await expect(first.node.createSnapshot({ offset: 9, epoch: 1 }, [])).rejects.toThrow(
    'cannot create a snapshot at offset 9',
  );
  first.node.append([Buffer.from('c')], { epoch: 1 });
  await recorder.until(({ values }) => values.length === 3);
  await first.close();

  world.disk.crash(new SeededRandom(1));
  const second = await openNode({ world, directory });
  const late = new Recorder();
  second.node.subscribe(late);
  await late.until(({ leaders }) => leaders.length > 0);
  expect(late.values).toEqual(['all', 'c']);
  expect(late.snapshots.map(({ offset, epoch }) => ({ offset, epoch }))).toEqual([{ offset: 3, epoch: 1 }]);
  await second.close();
});

test('on a full disk a snapshot is retried once a minute, not on every commit', async () => {
  const memory = memoryWorld();
  let jumpMs = 0;
  const clock = { wall: () => memory.clock.wall(), monotonic: () => memory.clock.monotonic() + jumpMs };
  const fixture = await openNode({ world: { ...memory, clock }, directory, config: { maxBytesBetweenSnapshots: 200 } });
  const { node } = fixture;
  const recorder = new Recorder();
  node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  const write = async (count: number): Promise<void> => {
    node.append([Buffer.from('x'.repeat(200))], { epoch: 1 });
    await recorder.until(({ values }) => values.length === count);
  };
  await write(1);
  await recorder.until(({ snapshotsDue }) => snapshotsDue === 1);
  memory.disk.fault = (operation, path) =>
    operation === 'write' && path.includes('.checkpoint') ? 'ENOSPC' : undefined;
  await expect(node.createSnapshot({ offset: 2, epoch: 1 }, [Buffer.from('all')])).rejects.toThrow('ENOSPC');
  await write(2);
  await write(3);
  expect(recorder.snapshotsDue).toBe(1);
  jumpMs = 60_000;
  await write(4);
  await recorder.until(({ snapshotsDue }) => snapshotsDue === 2);
  await fixture.close();
});

test('onSnapshotDue is called again if the listener had no new records to snapshot', async () => {
  const fixture = await openNode({ world: memoryWorld(), directory, config: { maxBytesBetweenSnapshots: 200 } });
  const recorder = new Recorder();
  fixture.node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  fixture.node.append([Buffer.alloc(200, 'a')], { epoch: 1 });
  await recorder.until(({ snapshotsDue }) => snapshotsDue === 1);
  expect(await fixture.node.createSnapshot({ offset: 0, epoch: -1 }, [])).toBe(false);
  fixture.node.append([Buffer.from('b')], { epoch: 1 });
  await recorder.until(({ snapshotsDue }) => snapshotsDue === 2);
  await fixture.close();
});

test('a leader with a full disk resigns, keeps committed records and is re-elected later', async () => {
  const world = memoryWorld();
  const config = { electionTimeoutMs: 20 };
  const fixture = await openNode({ world, directory, config });
  const { node, failures } = fixture;
  const recorder = new Recorder();
  node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  node.append([Buffer.from('kept')], { epoch: 1 });
  await recorder.until(({ values }) => values.length === 1);
  let isFull = true;
  world.disk.fault = (operation, path) =>
    isFull && operation === 'write' && path.endsWith('.log') ? 'ENOSPC' : undefined;
  node.append([Buffer.from('lost')], { epoch: 1 });
  await recorder.until(({ leaders }) => leaders.at(-1)?.isLeader === false);
  isFull = false;
  await recorder.until(({ leaders }) => leaders.at(-1)?.isLeader === true);
  const epoch = recorder.leaders.at(-1)?.epoch ?? 0;
  node.append([Buffer.from('after')], { epoch });
  await recorder.until(({ values }) => values.length === 2);
  expect(recorder.values).toEqual(['kept', 'after']);
  expect(failures).toEqual([]);
  await fixture.close();
});

test('a request that arrives before the log is loaded is served after startup', async () => {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  let response: Promise<{ readonly errorCode: number }> | undefined;
  const fixture = await openNode({
    world: memoryWorld(),
    directory,
    beforeStart: ({ handlers }) =>
      void (response = handlers.describeQuorum({ topics }, { apiVersion: 2, listenerName: 'CONTROLLER' })),
  });
  expect(await response).toMatchObject({ errorCode: 0 });
  await fixture.close();
});

test('the reason for a rejected vote is logged and reported by DescribeQuorum', async () => {
  const lines: LogFields[] = [];
  const logger = { ...silentLogger, info: (fields: LogFields) => void lines.push(fields) };
  const fixture = await openNode({ world: memoryWorld(), directory, logger });
  const { node } = fixture;
  const recorder = new Recorder();
  node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  const candidate = { id: 2, directoryId: zeroUuid };
  const log = { lastEpoch: 0, lastOffset: 0 };
  const request = writeVoteRequest({ kind: 'vote', epoch: 1, candidate, voter: undefined, ...log, preVote: true }, '');
  const context = { apiVersion: 2, listenerName: 'CONTROLLER' };
  await node.handlers.vote({ ...request, clusterId: null } as RequestOf<typeof Vote>, context);
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const described = await node.handlers.describeQuorum({ topics }, context);
  const rejected = { candidate: 2, voter: 1, epoch: 1, reason: 'the voter is the current leader' };
  expect(parseRejectedVotes(described.topics[0]?.partitions[0]?.errorMessage ?? null)).toMatchObject([rejected]);
  expect(lines).toContainEqual(rejected);
  await fixture.close();
});

test.each([
  ['a full disk', 'ENOSPC', `free disk space in ${directory}/__cluster_metadata-0`],
  ['running out of file descriptors', 'EMFILE', 'raise the open file limit (ulimit -n)'],
] as const)('%s suspends a voter until the condition clears, without stopping the process', async (_, code, advice) => {
  const world = memoryWorld();
  const lines: string[] = [];
  const logger = { ...silentLogger, error: (_: LogFields, message: string) => void lines.push(message) };
  world.disk.makeDirectory(directory);
  let isFull = true;
  world.disk.fault = (operation, path) =>
    isFull && operation === 'write' && path.includes('quorum-state') ? code : undefined;
  const fixture = await openNode({ world, directory, logger });
  const { node, failures } = fixture;
  const recorder = new Recorder();
  node.subscribe(recorder);
  while (lines.length === 0) await pause(1);
  expect(lines[0]).toContain(advice);
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const described = node.handlers.describeQuorum({ topics }, { apiVersion: 2, listenerName: 'CONTROLLER' });
  await expect(described).rejects.toThrow('cannot write to its metadata disk');
  await expect(described).rejects.toBeInstanceOf(RaftUnavailableError);
  expect(recorder.leaders).toEqual([]);
  isFull = false;
  await recorder.until(({ leaders }) => leaders.at(-1)?.isLeader === true);
  expect(failures).toEqual([]);
  await fixture.close();
});

test('a failed fsync stops a sole voter and the unsynced record is not committed', async () => {
  const world = memoryWorld();
  const { node, failures } = await openNode({ world, directory });
  const recorder = new Recorder();
  node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  world.disk.fault = (operation, path) => (operation === 'sync' && path.endsWith('.log') ? 'EIO' : undefined);
  node.append([Buffer.from('a')], { epoch: 1 });
  while (failures.length === 0) await pause(1);
  expect(recorder.values).toEqual([]);
  expect(failures).toHaveLength(1);
});

test('a node syncs the unsynced records of a killed process at startup', async () => {
  const world = memoryWorld();
  const topic = '__cluster_metadata';
  const logDirs = [{ path: directory, directoryId: randomUuid(world.random) }];
  const options = { world, logger: silentLogger, logDirs, config: { logDefaults: defaultLogConfig } };
  const store = await LogStore.open(options);
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config: defaultLogConfig });
  const payload = { kind: 'values', values: [Buffer.from('a')] } as const;
  const batch = encodeBatch({ baseOffset: 0, lastOffset: 0, epoch: 1, controls: [], payload }, 0);
  log.append(batch, { origin: 'raft', leaderEpoch: 1, wallNow: 0 });
  while (log.logEndOffset === 0) await pause(1);
  world.disk.killProcess();

  const ids = [1, 2, 3];
  const voters = { kind: 'static', voters: ids.map((id) => ({ id, host: 'localhost', port: 9090 + id })) } as const;
  const { node } = await openNode({ world, directory, voters });
  expect(node.state().logEndOffset).toBe(1);
  world.disk.crash(new SeededRandom(1));
  const again = await LogStore.open(options);
  expect(again.get(topic, 0)?.logEndOffset).toBe(1);
});

test('a running node makes no blocking call for its Raft state or its snapshots', async () => {
  const memory = memoryWorld();
  const blocking: string[] = [];
  const disk = new Proxy(memory.disk, {
    get(target, name: string) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (path: string, ...rest: unknown[]): unknown => {
        const result: unknown = member.call(target, path, ...rest);
        const isOwn = /quorum-state|committed-offset|\.checkpoint/.test(path);
        if (isOwn && !(result instanceof Promise)) blocking.push(`${name} ${path}`);
        return result;
      };
    },
  });
  const fixture = await openNode({ world: { ...memory, disk }, directory, config: { retentionBytes: 0 } });
  const { node } = fixture;
  blocking.length = 0;
  const recorder = new Recorder();
  node.subscribe(recorder);
  await recorder.until(({ leaders }) => leaders.length > 0);
  for (let count = 1; count <= 2; count++) {
    node.append([Buffer.from('a')], { epoch: 1 });
    await recorder.until(({ values }) => values.length === count);
    await node.createSnapshot({ offset: count + 1, epoch: 1 }, []);
  }
  const late = new Recorder();
  node.subscribe(late);
  await late.until(({ snapshots }) => snapshots.length > 0);
  await expect.poll(() => node.state().logStartOffset, { timeout: 30_000 }).toBe(3);
  await fixture.close();
  expect(blocking).toEqual([]);
});
