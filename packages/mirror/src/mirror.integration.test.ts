import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster, type TopicOptions } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import {
  cutOver,
  mirrorStatus,
  planMirror,
  runMirror,
  TakenOverError,
  verifyMirror,
  type MirrorOptions,
} from './index.ts';
import { letters } from './testing/test-mirror.ts';

let from: TestCluster;
let to: TestCluster;
let source: Kafka;
let target: Kafka;
beforeAll(async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const settings = { 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' };
  [from, to] = await Promise.all([createCluster({ settings }), createCluster({ settings })]);
  source = new Kafka(from.bootstrap);
  target = new Kafka(to.bootstrap);
});
afterAll(async () => {
  await Promise.all([source.close(), target.close()]);
  await Promise.all([from.close(), to.close()]);
});

const textOf = async (cluster: TestCluster, topic: string) =>
  (await cluster.records(topic)).map(({ value }) => value).join('');
const copyOf = (topic: string) => expect.poll(() => textOf(to, topic));

/** Matches a list that has such a line. */
const withLine = (text: RegExp): unknown => expect.arrayContaining([expect.stringMatching(text)]);
const problem = (text: RegExp) => ({ problems: withLine(text) });

/** A mirror copies the topics that start with its name. */
function optionsOf(name: string): MirrorOptions {
  return { source, target, name, topics: (topic) => topic.startsWith(name), intervalMs: 200, logger: silentLogger };
}

function start(name: string, changes: Partial<MirrorOptions> = {}) {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: unknown, text: string) => void warnings.push(text) };
  const options = { ...optionsOf(name), logger, ...changes };
  const controller = new AbortController();
  const ended = runMirror(options, controller.signal).catch((error: unknown) => error);
  const stop = async (): Promise<void> => {
    controller.abort();
    await ended;
  };
  onTestFinished(stop);
  return { options, ended, stop, warnings, log: () => expect.poll(() => warnings.join('\n')) };
}

/** Creates a topic with the records a, b and c, and waits until a mirror has copied them. */
async function copied(name: string, topic: TopicOptions = {}) {
  await from.createTopics({ [name]: { records: letters('abc'), ...topic } });
  const mirror = start(name);
  await copyOf(name).toBe('abc');
  return mirror;
}

test('a topic and its group migrate, return, and migrate again', async () => {
  await from.createTopics({ trip: { records: letters('xabc'), config: { 'max.message.bytes': 5000 } } });
  await source.admin.deleteRecords({ trip: { 0: 1 } });
  await source.admin.alterConsumerGroupOffsets('traveler', { trip: { 0: 2 } });
  const forward = start('trip');
  await expect
    .poll(() => mirrorStatus(optionsOf('trip')))
    .toMatchObject({ lag: 0, problems: [], groups: [{ group: 'traveler', state: 'ready' }] });
  expect(await verifyMirror(optionsOf('trip'))).toMatchObject({ records: 3, problems: [] });
  expect(await cutOver(optionsOf('trip'))).toMatchObject({ problems: [] });
  expect(await target.admin.committedOffsets('traveler')).toEqual({ trip: { 0: 2 } });
  expect((await target.admin.describeConfig({ topic: 'trip' }))['max.message.bytes']?.value).toBe('5000');

  await to.produce('trip', letters('de'));
  await target.admin.alterConsumerGroupOffsets('traveler', { trip: { 0: 5 } });
  const back = start('trip', { source: target, target: source });
  await expect.poll(() => textOf(from, 'trip')).toBe('abcde');
  expect(await cutOver(back.options)).toMatchObject({ problems: [] });
  expect(await source.admin.committedOffsets('traveler')).toEqual({ trip: { 0: 5 } });
  for (const command of [mirrorStatus, verifyMirror, cutOver])
    expect(await command(forward.options)).toMatchObject(problem(/trip: the copy has not started/));
  expect(await forward.ended).toBeInstanceOf(TakenOverError);

  await from.produce('trip', letters('f'));
  start('trip');
  await copyOf('trip').toBe('abcdef');
  expect([...forward.warnings, ...back.warnings]).toEqual([]);
});

test('cutover leaves the mirror running while the source has a member, even one without offsets', async () => {
  await copied('busy');
  await using consumer = source.consumer({ topics: ['busy'], group: 'reader', commit: 'manual' });
  await new Promise((resolve) => void consumer.run(resolve));
  expect(await cutOver(optionsOf('busy'))).toMatchObject(problem(/group reader: .*members on the source/));
  await from.produce('busy', letters('d'));
  await copyOf('busy').toBe('abcd');
});

test('after a cutover, a late record and a revoked ACL are reported, and no advice loses records', async () => {
  const acl = { principal: 'User:eve', operation: 'READ', resourceType: 'TOPIC', resourceName: 'after' } as const;
  await source.admin.createAcls([acl]);
  await from.createTopics({ after: { records: letters('abc') } });
  const mirror = start('after', { acls: true });
  await copyOf('after').toBe('abc');
  await expect.poll(() => target.admin.describeAcls()).toMatchObject([acl]);
  await source.admin.deleteAcls(acl);
  await mirror.log().toMatch(/has revoked/);
  expect(await cutOver(mirror.options)).toEqual({
    problems: [],
    warnings: withLine(/^ALLOW User:eve READ.*has revoked/),
  });
  await from.produce('after', letters('d'));
  await target.admin.deleteRecords({ after: { 0: 1 } });
  const { problems } = await verifyMirror(optionsOf('after'));
  expect(problems.join('\n')).toMatch(/has grown since the cutover.*keep both topics/s);
  await start('after', { source: target, target: source })
    .log()
    .toMatch(/offset 4 instead of 3.*save any records/);
});

test('the target retains unread records as the source does, and a group cannot move without them', async () => {
  await copied('unread', { config: { 'retention.waits.for.groups': 'slow,tidelog-mirror-unread' } });
  expect((await target.admin.describeConfig({ topic: 'unread' }))['retention.waits.for.groups']?.value).toBe('slow');
  await source.admin.alterConsumerGroupOffsets('slow', { unread: { 0: 1 } });
  await target.admin.deleteRecords({ unread: { 0: 2 } });
  expect(await mirrorStatus(optionsOf('unread'))).toMatchObject({
    groups: [{ group: 'slow', state: 'waiting' }],
    ...problem(/has deleted its next records/),
  });
  expect(await cutOver(optionsOf('unread'))).toMatchObject(problem(/has deleted its next records/));
});

test('a target topic with records is not changed, and the other topics are copied', async () => {
  await from.createTopics({ 'used.a': { partitions: 2, records: letters('abc'), config: { 'retention.ms': 1e8 } } });
  await to.createTopics({ 'used.a': { partitions: 2, records: letters('x', 1) } });
  await (await copied('used')).log().toMatch(/^used.a: the target topic has other records/);
  expect(await textOf(to, 'used.a')).toBe('x');
  expect((await target.admin.describeConfig({ topic: 'used.a' }))['retention.ms']?.isDefault).toBe(true);
});

test('a foreign write stops only its partition, until the target topic is deleted', async () => {
  const mirror = await copied('foreign', { partitions: 2 });
  await to.produce('foreign', letters('c'));
  await mirror.log().toMatch(/^foreign-0: .*did not write/);
  await from.produce('foreign', [...letters('d'), ...letters('e', 1)]);
  await copyOf('foreign').toBe('abcce');
  expect(await verifyMirror(optionsOf('foreign'))).toMatchObject(problem(/foreign-0: .*did not write/));
  await target.admin.deleteTopics(['foreign']);
  await expect.poll(() => verifyMirror(optionsOf('foreign'))).toMatchObject({ records: 5, problems: [] });
});

test('a recreated source topic stops a migration', async () => {
  const mirror = await copied('recreated');
  await source.admin.deleteTopics(['recreated']);
  await from.createTopics({ recreated: { records: letters('vwxyz') } });
  await mirror.log().toMatch(/the source topic was recreated/);
  expect(await textOf(to, 'recreated')).toBe('abc');
});

test('a source that was truncated and has grown again stops its partition', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  const config = { 'min.insync.replicas': 1, 'unclean.leader.election.enable': true };
  await kafka.admin.createTopics({ unclean: { assignment: [[1, 2]], config } });
  await cluster.stop(2);
  await cluster.produce('unclean', letters('abc'));
  const first = start('unclean', { source: kafka });
  await copyOf('unclean').toBe('abc');
  await first.stop();
  cluster.kill(1);
  await cluster.restart(2);
  await kafka.producer().send('unclean', letters('vwxyz'));
  await start('unclean', { source: kafka })
    .log()
    .toMatch(/unclean-0: the source was truncated/);
  expect(await textOf(to, 'unclean')).toBe('abc');
});

test('records that the source deleted first are reported, and the copy continues', async () => {
  await (await copied('late')).stop();
  await from.produce('late', letters('def'));
  await source.admin.deleteRecords({ late: { 0: 5 } });
  const mirror = start('late');
  await copyOf('late').toBe('abcf');
  await mirror.log().toMatch(/late-0: the source deleted offsets 3 to 4/);
  await expect.poll(() => mirrorStatus(mirror.options)).toMatchObject({ lag: 0, lost: 2 });
});

test('verify fails for records that were not copied yet, or were deleted from the target', async () => {
  await (await copied('missing')).stop();
  await from.produce('missing', letters('d'));
  expect(await verifyMirror(optionsOf('missing'))).toMatchObject(problem(/the last records are missing/));
  expect(await mirrorStatus(optionsOf('missing'))).toMatchObject({ lag: 1, ...problem(/not running/) });
  await target.admin.deleteRecords({ missing: { 0: 1 } });
  expect(await verifyMirror(optionsOf('missing'))).toMatchObject(problem(/source offset 0 is missing/));
});

test('verify fails for a changed record', async () => {
  const mirror = await copied('changed');
  const rejected = to.intercept({ api: 'Produce', topic: 'changed', error: 'NOT_ENOUGH_REPLICAS', times: Infinity });
  await from.produce('changed', letters('d'));
  await expect.poll(() => rejected.requests.length).toBeGreaterThan(0);
  await mirror.stop();
  rejected.remove();
  await to.produce('changed', letters('x'));
  expect(await verifyMirror(optionsOf('changed'))).toMatchObject(problem(/source offset 3 differs/));
});

test('a merge copies up to a rejected record, and resumes when the target accepts it', async () => {
  const large = 'x'.repeat(2000);
  await from.createTopics({ large: { records: [...letters('abc'), { value: large }, ...letters('d')] } });
  await to.createTopics({ large: { config: { 'max.message.bytes': 1000 } } });
  await start('large', { merge: true })
    .log()
    .toMatch(/source offset 3 was rejected.*MESSAGE_TOO_LARGE/);
  expect(await textOf(to, 'large')).toBe('abc');
  await expect.poll(() => source.admin.committedOffsets('tidelog-mirror-large')).toEqual({ large: { 0: 3 } });
  await target.admin.alterConfig({ topic: 'large' }, { 'max.message.bytes': 5000 });
  await copyOf('large').toBe(`abc${large}d`);
});

test('a merge that would loop or repeat another one does not start', async () => {
  await from.createTopics({ loop: { records: letters('abc') } });
  await to.createTopics({ loop: {} });
  const { options } = start('loop', { merge: true });
  await copyOf('loop').toBe('abc');
  await start('loop', { merge: true, source: target, target: source })
    .log()
    .toMatch(/opposite direction/);
  await start('again', { merge: true, topics: options.topics })
    .log()
    .toMatch(/Use --name loop/);
  expect([await textOf(from, 'loop'), await textOf(to, 'loop')]).toEqual(['abc', 'abc']);
});

test('a site that has never reached its target shows its lag', async () => {
  await from.createTopics({ offline: { records: letters('abc') } });
  await using unreachable = new Kafka('127.0.0.1:1');
  const { options } = start('offline', { merge: true, target: unreachable });
  await expect.poll(() => source.admin.committedOffsets('tidelog-mirror-offline')).toEqual({ offline: { 0: 0 } });
  expect(await mirrorStatus(options)).toMatchObject({ state: 'running', lag: 3 });
});

test('a dry run lists what is not copied, and changes nothing', async () => {
  await from.createTopics({ dry: { partitions: 2, config: { 'flush.messages': 1 } } });
  const before = await target.admin.listTopics();
  expect(await planMirror(optionsOf('dry'))).toMatchObject({
    topics: [{ topic: 'dry', partitions: 2, action: 'create' }],
    notCopied: withLine(/dry: the setting flush.messages/),
    problems: [],
  });
  expect(await target.admin.listTopics()).toEqual(before);
});

test('a mirror ends if its source and target are the same cluster', async () => {
  expect(String(await start('wrong', { target: source }).ended)).toMatch(/the same cluster/);
});

// This test is last, because it advances the clock of the source.
test('verify accepts compaction, but finds a deletion that the mirror has missed', async () => {
  const first = await copied('keys', { config: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 1000 } });
  await first.stop();
  const compact = async (): Promise<void> => {
    for (let pass = 0; pass < 3; pass++) {
      await from.produce('keys', letters('c'));
      await from.clock.advance({ days: 2 });
    }
  };
  await compact();
  const second = start('keys');
  await expect.poll(() => verifyMirror(second.options)).toMatchObject({ problems: [] });
  await second.stop();
  await from.produce('keys', [{ key: 'b', value: null }]);
  await compact();
  start('keys');
  await expect
    .poll(() => verifyMirror(optionsOf('keys')))
    .toMatchObject(problem(/target offset 1 is not on the source/));
});
