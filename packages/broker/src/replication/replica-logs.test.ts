import { cpSync, existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { must, randomUuid, silentLogger } from '@tidelog/base';
import { createLoopWorld, pause } from '@tidelog/base/testing';
import { defaultLogConfig, LogStore, type PartitionLog } from '@tidelog/log';
import { DirectoryId, emptyMetadataImage, type PartitionImage } from '@tidelog/metadata';
import type { ControllerChannel } from '@tidelog/net';
import { AssignReplicasToDirs, type ResponseOf } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { batchOf } from '../testing/records.ts';
import { TestController } from '../testing/test-controller.ts';
import { DirectoryAssignments } from './directory-assignments.ts';
import { ReplicaLogs, type AssignedPartition } from './replica-logs.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const first = 'EEEEEEEEEEEEEEEEEEEEEQ';
const second = 'FFFFFFFFFFFFFFFFFFFFFQ';
const gone = 'GGGGGGGGGGGGGGGGGGGGGQ';
const world = createLoopWorld();
const root = `${tmpdir()}/tidelog-replica-logs-${randomUuid(world.random)}`;
let store: LogStore | undefined;
let reported: string[] = [];

afterEach(async () => {
  await store?.close({ brokerEpoch: 1 });
  world.disk.removeDirectory(root);
});

async function open(options: { readonly unreadable?: boolean } = {}): Promise<ReplicaLogs> {
  const logDirs = [
    { path: `${root}/a`, directoryId: first },
    { path: `${root}/b`, directoryId: second },
  ];
  const unreadableDirs = options.unreadable === true ? [{ path: `${root}/c`, error: 'EIO' }] : [];
  const config = { logDefaults: defaultLogConfig };
  store = await LogStore.open({ world, logger: silentLogger, logDirs, unreadableDirs, config });
  // Use a new list each time the store is opened, so that late reports from the previous store are ignored.
  const mine: string[] = [];
  reported = mine;
  const controller: ControllerChannel = {
    send: (api, request) => {
      const taken = AssignReplicasToDirs.request.encode(request as never, 0);
      const { directories } = AssignReplicasToDirs.request.decode(taken, 0);
      mine.push(...directories.map(({ id }) => id));
      return Promise.resolve({ errorCode: 0, directories: [] } as unknown as ResponseOf<typeof api>);
    },
  };
  const assignments = new DirectoryAssignments({
    world,
    logger: silentLogger,
    controller,
    nodeId: 1,
    brokerEpoch: () => 1,
  });
  return new ReplicaLogs({ store, logger: silentLogger, nodeId: 1, assignments });
}

function assignedPartition(image: Partial<PartitionImage>): AssignedPartition {
  const whole: PartitionImage = {
    replicas: [1, 2],
    directories: [DirectoryId.UNASSIGNED, DirectoryId.UNASSIGNED],
    isr: [2],
    elr: [],
    lastKnownElr: [],
    leader: 2,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 0,
    addingReplicas: [],
    removingReplicas: [],
    ...image,
  };
  const settings = { log: defaultLogConfig, minInsyncReplicas: 1 };
  return { topic: 'events', topicId, partition: 0, image: whole, settings };
}

function openLog(logs: ReplicaLogs, image: Partial<PartitionImage> = {}): PartitionLog | undefined {
  return logs.open(assignedPartition(image), { mayJoin: true });
}

async function reports(): Promise<string[]> {
  await pause(20);
  return reported;
}

/** Flips a bit in flushed data and removes the files of the clean shutdown, so that recovery reads it. */
async function corrupt(log: PartitionLog | undefined): Promise<void> {
  log?.append(batchOf(['value']), { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() });
  await log?.flush();
  const path = `${log?.path ?? ''}/00000000000000000000.log`;
  await store?.checkpoint();
  const content = world.disk.readFile(path);
  content[70] = (content[70] ?? 0) ^ 1;
  await store?.close({ brokerEpoch: 1 });
  world.disk.replaceFile(path, content);
  world.disk.remove(path.replace(/\.log$/, '.summary'));
  world.disk.remove(`${path.slice(0, path.indexOf('/events-0'))}/.kafka_cleanshutdown`);
}

test('a new log is created in the assigned directory, or the controller is told which one was used', async () => {
  const logs = await open();
  expect(openLog(logs, { directories: [second, gone] })?.directoryId).toBe(second);
  expect(await reports()).toEqual([]);
  logs.delete('events', 0);
  expect(openLog(logs)?.directoryId).toBe(first);
  expect(await reports()).toEqual([first]);
});

test('no empty log is created if the existing log may be in an unreadable directory', async () => {
  const logs = await open({ unreadable: true });
  expect(openLog(logs, { directories: [gone, second] })).toBeUndefined();
  expect(openLog(logs)?.logEndOffset).toBe(0);
});

test('a log is recreated if its directory was removed from the configuration', async () => {
  const logs = await open();
  expect(openLog(logs, { directories: [gone, second] })?.logEndOffset).toBe(0);
});

test('a corrupt log is renamed to -stray and replaced with an empty one if other replicas are in sync', async () => {
  await corrupt(openLog(await open(), { directories: [first, second] }));
  const log = openLog(await open(), { directories: [first, second], isr: [2] });
  expect([log?.offline, log?.logEndOffset]).toEqual([undefined, 0]);
  await log?.filesSettled();
  expect(world.disk.list(`${root}/a`).filter((name) => name.endsWith('-stray')).length).toBe(1);
  expect(await reports()).toEqual([]);
});

test('the corrupt log of the last in-sync replica is kept and reported as lost', async () => {
  await corrupt(openLog(await open(), { directories: [first, second] }));
  const log = openLog(await open(), { directories: [first, second], isr: [1] });
  expect(log?.offline).toBeDefined();
  expect(await reports()).toEqual([DirectoryId.LOST]);
});

test('a corrupt log that was kept is replaced without a restart once other replicas are in sync', async () => {
  await corrupt(openLog(await open(), { directories: [first, second] }));
  const logs = await open();
  openLog(logs, { directories: [first, second], isr: [] });
  const directories = [DirectoryId.LOST, second];
  expect(logs.shouldReplace(assignedPartition({ directories, isr: [] }))).toBe(false);
  expect(logs.shouldReplace(assignedPartition({ directories, isr: [2] }))).toBe(true);
  openLog(logs, { directories, isr: [2] });
  expect(logs.shouldReplace(assignedPartition({ directories, isr: [2] }))).toBe(false);
});

test.each([DirectoryId.LOST, DirectoryId.FULL])(
  'a missing log whose directory is hidden by %s is recreated only after it is recorded as empty',
  async (assigned) => {
    const logs = await open();
    const offline = { leader: -1, isr: [] };
    expect(openLog(logs, { ...offline, directories: [assigned, second] })).toBeUndefined();
    await expect.poll(() => reported).toEqual([DirectoryId.EMPTY]);
    const recorded = { ...offline, directories: [DirectoryId.EMPTY, second] };
    expect(logs.mayRecreate(assignedPartition(recorded))).toBe(true);
    expect(openLog(logs, recorded)?.logEndOffset).toBe(0);
    expect(logs.mayRecreate(assignedPartition(recorded))).toBe(false);
  },
);

test('logs that are not assigned to this broker are renamed as strays instead of being deleted', async () => {
  const logs = await open();
  const path = openLog(logs)?.path;
  logs.setStraysAside(emptyMetadataImage);
  expect(store?.get('events', 0)).toBeUndefined();
  expect(world.disk.stat(path ?? '')).toBeUndefined();
  await store?.close({ brokerEpoch: 1 });
  await open();
  const kept = world.disk.list(`${root}/a`).filter((name) => /^events-0\..+-stray$/.test(name));
  expect(kept.length).toBe(1);
});

test.each([
  [first, 'a', second, 'b'],
  [second, 'b', first, 'a'],
])(
  'if a log exists in two directories, the one in the assigned directory is used',
  async (kept, name, old, oldName) => {
    const write = async (directory: string, values: readonly string[]): Promise<void> => {
      const log = openLog(await open(), { directories: [directory, DirectoryId.UNASSIGNED] });
      log?.append(batchOf(values), { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() });
      await store?.close({ brokerEpoch: 1 });
    };
    await write(old, ['old']);
    renameSync(`${root}/${oldName}/events-0`, `${root}/out-of-reach`);
    await write(kept, ['new', 'newer']);
    renameSync(`${root}/out-of-reach`, `${root}/${oldName}/events-0`);
    const log = openLog(await open(), { directories: [kept, DirectoryId.UNASSIGNED] });
    expect([log?.directoryId, log?.logEndOffset]).toEqual([kept, 2]);
    const there = (directory: string): boolean => existsSync(`${root}/${directory}/events-0`);
    await expect.poll(() => [there(name), there(oldName)]).toEqual([true, false]);
  },
);

/** Starts with a log in each directory, as after the repair of a disk. */
async function openWithDuplicate(topicIds: { readonly a: string; readonly b: string }): Promise<ReplicaLogs> {
  const create = async (id: string, directory: string): Promise<void> => {
    await open();
    await store?.create({ topic: 'events', topicId: id, partition: 0, config: defaultLogConfig, directory }).flush();
    await store?.close({ brokerEpoch: 1 });
  };
  await create(topicIds.a, first);
  renameSync(`${root}/a/events-0`, `${root}/out-of-reach`);
  await create(topicIds.b, second);
  renameSync(`${root}/out-of-reach`, `${root}/a/events-0`);
  return open();
}

function logNamesIn(directory: string): string[] {
  const names = readdirSync(`${root}/${directory}`).filter((name) => name.startsWith('events'));
  return names.map((name) => name.replace(/\..*-/, '-'));
}

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('the log of a deleted topic in %s is deleted, and that of its successor in %s is kept', async (deleted, kept) => {
  const deletedId = 'DDDDDDDDDDDDDDDDDDDDDQ';
  const logs = await openWithDuplicate({ a: topicId, b: topicId, [deleted]: deletedId });
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId: deletedId, replicas: [[1, 2]] });
  logs.deleteTopic(must(controller.image.topics.get('events')));
  expect(openLog(logs)?.path).toBe(`${root}/${kept}/events-0`);
  await store?.close({ brokerEpoch: 1 });
  expect([deleted, kept].flatMap(logNamesIn)).toEqual(['events-0-delete', 'events-0']);
});

test.each([
  { kind: 'moved', hasId: true, deletedId: topicId, isKept: false },
  { kind: 'moved', hasId: true, deletedId: gone, isKept: true },
  { kind: 'moved', hasId: false, deletedId: topicId, isKept: true },
  { kind: 'future', hasId: true, deletedId: topicId, isKept: false },
  { kind: 'future', hasId: true, deletedId: gone, isKept: true },
  { kind: 'future', hasId: false, deletedId: topicId, isKept: false },
])('a deletion covers only its own moves while a disk is offline: %o', async ({ kind, hasId, deletedId, isKept }) => {
  await openLog(await open(), { directories: [first, gone] })?.flush();
  await store?.close({ brokerEpoch: 1 });
  const path = `${root}/a/events-0.${'a'.repeat(32)}-${kind}`;
  renameSync(`${root}/a/events-0`, path);
  if (!hasId) rmSync(`${path}/partition.metadata`);
  const logs = await open({ unreadable: true });
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId: deletedId, replicas: [[1, 2]] });
  logs.deleteTopic(must(controller.image.topics.get('events')));
  expect(store?.moves.hasMovedAway({ topic: 'events', partition: 0 })).toBe(isKept && kind === 'moved');
  await store?.close({ brokerEpoch: 1 });
  expect(existsSync(path)).toBe(isKept);
});

test('the deletion of an earlier topic with the same name keeps both copies of a log', async () => {
  const logs = await openWithDuplicate({ a: topicId, b: topicId });
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId: gone, replicas: [[1, 2]] });
  logs.deleteTopic(must(controller.image.topics.get('events')));
  await store?.close({ brokerEpoch: 1 });
  expect(['a', 'b'].flatMap(logNamesIn)).toEqual(['events-0', 'events-0']);
});

test('the deletion of another partition in the same directory keeps both copies of a log', async () => {
  const logs = await openWithDuplicate({ a: topicId, b: topicId });
  for (const directoryId of [first, second]) logs.delete('events', 1, directoryId);
  await store?.close({ brokerEpoch: 1 });
  expect(['a', 'b'].flatMap(logNamesIn)).toEqual(['events-0', 'events-0']);
});

test('both copies of an unassigned log become strays', async () => {
  const logs = await openWithDuplicate({ a: topicId, b: topicId });
  logs.setStraysAside(emptyMetadataImage);
  await store?.close({ brokerEpoch: 1 });
  expect(['a', 'b'].flatMap(logNamesIn)).toEqual(['events-0-stray', 'events-0-stray']);
});

test('a replica keeps its records if another directory has a -stray log with the same name', async () => {
  const log = openLog(await open(), { directories: [first, DirectoryId.UNASSIGNED] });
  log?.append(batchOf(['one', 'two']), { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() });
  await store?.close({ brokerEpoch: 1 });
  cpSync(`${root}/a`, `${root}/b`, { recursive: true });
  const logs = await open();
  // Either directory may load first. The log from the directory that loaded first becomes the stray.
  const other = store?.get('events', 0)?.directoryId === first ? second : first;
  // The open copy becomes a stray because of its topic ID, although the partition is assigned.
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId: gone, replicas: [[1, 2]] });
  logs.setStraysAside(controller.image);
  expect(openLog(logs, { directories: [other, DirectoryId.UNASSIGNED] })?.logEndOffset).toBe(2);
});

/** Creates the log in the first directory and moves it to the second. The metadata does not have the change yet. */
async function moveToSecond(logs: ReplicaLogs): Promise<void> {
  openLog(logs, { directories: [first, gone] });
  const { moves } = must(store);
  const moved = new Promise<PartitionLog>((resolve) => (moves.onMoved = resolve));
  moves.start();
  await moves.request({ topic: 'events', partition: 0 }, `${root}/b`);
  logs.onMoved(await moved, emptyMetadataImage);
}

test('the directory of a moved log is reported again while the metadata has the old one', async () => {
  const logs = await open();
  await moveToSecond(logs);
  logs.onAssigned(assignedPartition({ directories: [first, gone] }));
  await expect.poll(() => reported).toEqual([second]);
});

test('no empty log is created for a replica that has just moved to a directory that is now unreadable', async () => {
  await moveToSecond(await open());
  await store?.close({ brokerEpoch: 1 });
  renameSync(`${root}/b`, `${root}/c`);
  expect(openLog(await open({ unreadable: true }), { directories: [first, gone] })).toBeUndefined();
  await expect.poll(() => reported).toEqual([DirectoryId.LOST]);
});

/** Creates a checkpointed log in the first directory whose only record is in remote storage. */
async function writeAndTier(logs: ReplicaLogs): Promise<void> {
  const log = must(openLog(logs, { directories: [first, gone] }));
  log.append(batchOf(['value']), { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() });
  await log.flush();
  log.updateHighWatermark(1);
  log.reconfigure({ ...defaultLogConfig, remoteStorageEnable: true, localRetentionBytes: 0 });
  log.tier.setRemote({ manifest: 'm', startOffset: 0, endOffset: 1, lastEpoch: 0, sizeInBytes: 1, incarnation: 0 });
  await log.runRetention();
  await store?.checkpoint();
  expect([log.sizeInBytes, log.logStartOffset, log.logEndOffset]).toEqual([0, 0, 1]);
}

/** Closes the store but keeps the earlier checkpoints of the first directory, as a crash would. */
async function closeWithStaleCheckpoints(): Promise<void> {
  const names = readdirSync(`${root}/a`).filter((name) => name.endsWith('-offset-checkpoint'));
  const files = names.map((name) => ({ path: `${root}/a/${name}`, text: world.disk.readFile(`${root}/a/${name}`) }));
  await store?.close({ brokerEpoch: 1 });
  for (const { path, text } of files) world.disk.replaceFile(path, text);
  rmSync(`${root}/a/.kafka_cleanshutdown`);
}

/** Starts as a broker does, and returns the replica's log, or undefined if the replica counts as lost. */
async function restartAndOpenLog(assigned: string = DirectoryId.UNASSIGNED): Promise<PartitionLog | undefined> {
  const logs = await open();
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  controller.commit({ type: 'partitionChange', topicId, partitionId: 0, directories: [assigned, gone] });
  logs.findLostLogs(controller.image);
  return openLog(logs, { directories: [assigned === DirectoryId.UNASSIGNED ? first : assigned, gone] });
}

test('a moved log without local records is not lost if its former directory still lists it after a crash', async () => {
  const logs = await open();
  await writeAndTier(logs);
  await moveToSecond(logs);
  await closeWithStaleCheckpoints();
  expect(await restartAndOpenLog()).toMatchObject({ directoryId: second, logEndOffset: 1 });
});

test('a log without local records is not lost if a crash interrupts its move between the renames', async () => {
  const logs = await open();
  await writeAndTier(logs);
  await moveToSecond(logs);
  await closeWithStaleCheckpoints();
  const original = must(readdirSync(`${root}/a`).find((name) => name.endsWith('-moved')));
  renameSync(`${root}/b/events-0`, `${root}/b/${original.replace(/moved$/, 'future')}`);
  expect(await restartAndOpenLog()).toMatchObject({ directoryId: first, logEndOffset: 1 });
});

test('a new log is not lost if another directory still lists a removed log with the same name', async () => {
  const logs = await open();
  await writeAndTier(logs);
  await store?.markStray('events', 0);
  openLog(logs, { directories: [second, gone] });
  await closeWithStaleCheckpoints();
  expect(await restartAndOpenLog()).toMatchObject({ directoryId: second, logEndOffset: 0 });
});

test.each([
  { lost: 'any file', pattern: /./, directory: 'a' },
  { lost: 'partition.metadata', pattern: /^partition\.metadata$/, directory: 'a' },
  { lost: 'its segments', pattern: /\.log$/, directory: 'a' },
  { lost: 'its segments', pattern: /\.log$/, directory: 'b' },
])('a log that is found in $directory without $lost is reported as empty', async ({ pattern, directory }) => {
  const log = openLog(await open(), { directories: [first, gone] });
  log?.append(batchOf(['value']), { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() });
  await store?.close({ brokerEpoch: 1 });
  const path = `${root}/${directory}/events-0`;
  renameSync(`${root}/a/events-0`, path);
  for (const name of readdirSync(path)) if (pattern.test(name)) rmSync(`${path}/${name}`);
  expect(await restartAndOpenLog()).toBeUndefined();
  await expect.poll(() => reported).toEqual([DirectoryId.EMPTY]);
});

/** Appends one record to the log in the first directory, and shuts down. */
async function appendAndClose(): Promise<void> {
  const log = openLog(await open(), { directories: [first, gone] });
  log?.append(batchOf(['value']), { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() });
  await store?.close({ brokerEpoch: 1 });
}

test.each([
  { lost: 'directory', path: 'events-0' },
  { lost: 'segments', path: 'events-0/00000000000000000000.log' },
])('the loss of the $lost of a log is remembered until the controller has recorded it', async ({ path }) => {
  await appendAndClose();
  rmSync(`${root}/a/${path}`, { recursive: true });
  for (const isClean of [true, false, true]) {
    await open();
    await store?.close({ brokerEpoch: 1 });
    if (!isClean) rmSync(`${root}/a/.kafka_cleanshutdown`);
  }
  for (let restart = 0; restart < 2; restart++) {
    expect(await restartAndOpenLog(first)).toBeUndefined();
    await store?.close({ brokerEpoch: 1 });
  }
  expect(await restartAndOpenLog(DirectoryId.EMPTY)).toMatchObject({ logEndOffset: 0 });
  await store?.close({ brokerEpoch: 1 });
  await open();
  expect(store?.logDirs.lostLogs()).toEqual([]);
});

test('the only replica does not reuse the offsets of its lost segments', async () => {
  await appendAndClose();
  rmSync(`${root}/a/events-0/00000000000000000000.log`);
  const logs = await open();
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  logs.findLostLogs(controller.image);
  expect(openLog(logs, { replicas: [1], isr: [1], leader: 1, directories: [first] })?.logEndOffset).toBe(1);
});

test.each([
  { replicas: [1, 2], remembered: 1 },
  { replicas: [2], remembered: 0 },
])('a lost log is remembered only while its replica is assigned: $replicas', async ({ replicas, remembered }) => {
  await appendAndClose();
  rmSync(`${root}/a/events-0`, { recursive: true });
  const logs = await open();
  const controller = new TestController();
  controller.createTopic({ name: 'events', topicId, replicas: [replicas] });
  logs.findLostLogs(controller.image);
  expect(store?.logDirs.lostLogs()).toHaveLength(remembered);
});

test('a lost log that still has its segments is kept as a stray', async () => {
  await appendAndClose();
  rmSync(`${root}/a/events-0/partition.metadata`);
  await restartAndOpenLog(DirectoryId.EMPTY);
  await store?.close({ brokerEpoch: 1 });
  expect(logNamesIn('a')).toContain('events-0-stray');
});

test('an outdated copy in another directory does not replace a lost log', async () => {
  await appendAndClose();
  cpSync(`${root}/a/events-0`, `${root}/copy`, { recursive: true });
  await appendAndClose();
  rmSync(`${root}/a/events-0`, { recursive: true });
  renameSync(`${root}/copy`, `${root}/b/events-0`);
  expect(await restartAndOpenLog(first)).toBeUndefined();
  await expect.poll(() => reported).toEqual([DirectoryId.EMPTY]);
  await expect.poll(() => readdirSync(`${root}/b`).some((name) => name.endsWith('-stray'))).toBe(true);
});

test('a log that an operator has moved to another directory is not lost', async () => {
  await appendAndClose();
  renameSync(`${root}/a/events-0`, `${root}/b/events-0`);
  expect(await restartAndOpenLog(first)).toMatchObject({ directoryId: second, logEndOffset: 1 });
});

test.each([
  [gone, 'responds'],
  [gone, 'is gone'],
  [DirectoryId.EMPTY, 'is gone'],
])('an empty follower that replaces %s reports its directory when its leader %s', async (assigned, event) => {
  const logs = await open();
  const directories = [assigned, second];
  const log = openLog(logs, { directories });
  logs.onAssigned(assignedPartition({ directories }));
  expect(await reports()).toEqual([]);
  if (event === 'responds') logs.reportIfDeferred(log);
  else logs.onAssigned(assignedPartition({ directories, leader: -1 }));
  await expect.poll(() => reported).toEqual([first]);
});
