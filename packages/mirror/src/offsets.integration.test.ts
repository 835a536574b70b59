import { routeTo, type Kafka } from '@tidelog/client';
import { JoinGroup, offsetGapsFeature } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { planMirror } from './dry-run.ts';
import { eventually, letters, lines, TestMirror } from './testing/test-mirror.ts';

const changed = lines(/^orders: the offsets differ on the target.*Streams' state directories.*stored outside a group/);

test.concurrent('the commands name the topics whose offsets change, also in a rollback', async () => {
  await using mirror = await TestMirror.create();
  await mirror.target.admin.updateFeatures({ [offsetGapsFeature]: 0 }, { downgrade: 'unsafe' });
  await eventually(async () =>
    expect((await mirror.target.admin.describeFeatures())[offsetGapsFeature]?.level).toBe(0),
  );
  await mirror.from.createTopics({ plain: { records: letters('abc') } });
  await mirror.source.admin.deleteRecords({ orders: { 0: 1 } });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/orders.*can differ.*features upgrade/) });
  await mirror.copy();
  expect(await mirror.status()).toMatchObject({ warnings: changed });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: changed });
  expect(await mirror.target.admin.committedOffsets('billing')).toEqual({ orders: { 0: 1 } });

  mirror.reverse();
  await mirror.from.produce('orders', letters('de'));
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 3 } });
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/^orders: the offsets can differ/) });
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: changed });
  expect(await mirror.target.admin.committedOffsets('billing')).toEqual({ orders: { 0: 4 } });
});

async function rangeOf({ admin }: Kafka): Promise<unknown[]> {
  const starts = await admin.listOffsets({ orders: 'earliest' });
  const ends = await admin.listOffsets({ orders: 'latest' });
  return [starts['orders']?.[0], ends['orders']?.[0]];
}

/** Writes an aborted and a committed record, which take four offsets with their markers. */
async function transact({ source }: TestMirror): Promise<void> {
  const [start, end] = await rangeOf(source);
  await using producer = source.producer({ transactionalId: 'shop' });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('orders', letters('x'));
    throw new Error('declined');
  });
  await expect(aborted).rejects.toThrow('declined');
  await producer.transaction((transaction) => transaction.send('orders', letters('d')));
  await eventually(async () => expect(await rangeOf(source)).toEqual([start, Number(end) + 4]));
}

test.concurrent('records, start offsets and end offsets are equal after a cutover and after a rollback', async () => {
  await using mirror = await TestMirror.create();
  for (const range of [
    [1, 7],
    [4, 11],
  ] as const) {
    await transact(mirror);
    expect(await planMirror(mirror.options)).toMatchObject({ problems: [], warnings: [] });
    await mirror.copy();
    await mirror.source.admin.deleteRecords({ orders: { 0: range[0] } });
    expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
    expect(await rangeOf(mirror.target)).toEqual(range);
    expect(await mirror.to.records('orders')).toEqual(await mirror.from.records('orders'));
    expect(await mirror.verify()).toMatchObject({ problems: [], warnings: [] });
    const settings = await mirror.target.admin.describeConfig({ topic: 'orders' });
    expect(settings['message.offset.gaps.enable']?.isDefault).toBe(true);
    mirror.reverse();
  }
  expect(mirror.warnings).toEqual([]);
});

test.concurrent('an emptied partition keeps its start offset, and the progress counts only records', async () => {
  await using mirror = await TestMirror.create();
  await mirror.source.admin.deleteRecords({ orders: { 0: 3 } });
  const progress: string[] = [];
  mirror.start({ onProgress: (text) => void progress.push(text) });
  await mirror.caughtUp();
  await eventually(async () => expect(await rangeOf(mirror.target)).toEqual([3, 3]));
  await transact(mirror);
  await eventually(() => expect(progress.at(-1)).toBe('Copying 1 partition: 1 record, lag 0'));
  expect(await mirror.status()).toMatchObject({ lost: 0, warnings: [] });
});

test.concurrent('a cutover warns if the target starts later than the source', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: lines(/^orders-0: .*deleted old records/) });
});

test.concurrent('a gap waits for a leader that lacks the setting, instead of counting as rejected', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.target.admin.alterConfig({ topic: 'orders' }, { 'message.offset.gaps.enable': null });
  await transact(mirror);
  const setting = mirror.to.intercept({ api: 'IncrementalAlterConfigs', error: 'NOT_CONTROLLER' });
  const attempts = mirror.to.intercept({ api: 'Produce', topic: 'orders', delayMs: 0 });
  mirror.start();
  await eventually(() => expect(attempts.requests.length).toBeGreaterThan(2));
  setting.remove();
  await mirror.caughtUp();
  expect(mirror.warnings.join()).not.toContain('was rejected');
});

const unread = lines(/^orders-0: the target keeps records .*group \w+ has yet to read/);

test.concurrent.each<[string, number, unknown[], (mirror: TestMirror) => unknown]>([
  ['a group that has not moved', 3, [], () => undefined],
  ['a moved group without lag', 3, [], ({ target }) => commit(target, 'billing', 3)],
  ['a lagging moved group', 2, unread, ({ target }) => commit(target, 'billing', 2)],
  ['a group that only the target has', 1, unread, ({ target }) => commit(target, 'audit', 1)],
  ['a moved member without a commit', 1, unread, ({ target }) => join(target, 'billing')],
  ['a new member without a commit', 0, unread, ({ target }) => join(target, 'audit')],
  ['a rebalancing group without a commit', 0, unread, ({ target }) => startRebalance(target, 'audit')],
  ['a group that ACLs hide', 0, lines(/could not be checked.*DESCRIBE/), ({ target }) => hide(target, 'audit')],
  ['a share group', 1, unread, ({ target }) => target.admin.alterShareGroupOffsets('mailers', { orders: { 0: 1 } })],
  [
    'unreadable groups',
    0,
    lines(/^orders-0: the target keeps records .*could not be checked/),
    ({ to }) => to.intercept({ api: 'ListGroups', error: 'UNKNOWN_SERVER_ERROR' }),
  ],
])('with %s, a cutover deletes the records below offset %i', async (_, start, warnings, prepare) => {
  await using mirror = await TestMirror.create();
  await commit(mirror.source, 'billing', 1);
  await mirror.copy();
  await prepare(mirror);
  await mirror.source.admin.deleteRecords({ orders: { 0: 3 } });
  const findings = await mirror.cutOver();
  expect(await rangeOf(mirror.target)).toEqual([start, 3]);
  expect(findings).toEqual({ problems: [], warnings });
  expect(await mirror.verify()).toMatchObject({ problems: [] });
});

test.concurrent('a cutover keeps the remaining records for a group that is below the start of the target', async () => {
  await using mirror = await TestMirror.copied();
  await commit(mirror.target, 'audit', 0);
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  await mirror.source.admin.deleteRecords({ orders: { 0: 2 } });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: unread });
  expect(await rangeOf(mirror.target)).toEqual([1, 3]);
});

test.concurrent('a cutover keeps a partition in which a stopped group of the topic has not committed', async () => {
  await using mirror = await TestMirror.copied({ partitions: 2, records: [...letters('abc'), ...letters('def', 1)] });
  await mirror.target.admin.alterConsumerGroupOffsets('audit', { orders: { 1: 3 } });
  await mirror.source.admin.deleteRecords({ orders: { 0: 3, 1: 3 } });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: unread });
  expect(await mirror.target.admin.listOffsets({ orders: 'earliest' })).toEqual({ orders: { 0: 0, 1: 3 } });
});

/** Joins a classic group, and never sends the assignment. */
function startRebalance({ cluster }: Kafka, groupId: string): Promise<unknown> {
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
  const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
  const request = { groupId, memberId: '', protocolType: 'consumer', protocols, ...timeouts };
  return cluster.request(routeTo.groupCoordinator(groupId), JoinGroup, request, { maxVersion: 3 });
}

/** Creates a lagging group that the mirror can neither list nor describe. */
async function hide(kafka: Kafka, group: string): Promise<void> {
  await commit(kafka, group, 1);
  await kafka.admin.createAcls([
    { principal: 'User:auditor', operation: 'READ', resourceType: 'GROUP', resourceName: group },
    { principal: 'User:*', operation: 'CLUSTER_ACTION', resourceType: 'CLUSTER', resourceName: 'kafka-cluster' },
    { principal: 'User:*', operation: 'ALTER_CONFIGS', resourceType: 'CLUSTER', resourceName: 'kafka-cluster' },
  ]);
}

function commit({ admin }: Kafka, group: string, offset: number): Promise<unknown> {
  return admin.alterConsumerGroupOffsets(group, { orders: { 0: offset } });
}

/** Resolves when a member has received a record. It runs until its client closes. */
function join(kafka: Kafka, group: string): Promise<unknown> {
  const consumer = kafka.consumer({ topics: ['orders'], group, commit: 'manual' });
  return new Promise((resolve) => void consumer.run(resolve));
}
