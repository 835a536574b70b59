import { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { Journal } from './journal.ts';
import { TakenOverError } from './mirror.ts';
import { forceCutOver } from './standby.ts';
import { eventually, letters, lines, TestMirror } from './testing/test-mirror.ts';

async function textOf(cluster: TestMirror['to']): Promise<string> {
  const records = await cluster.records('orders');
  return records.map(({ offset, value }) => `${offset}${value}`).join(' ');
}

/** Waits for several intervals of the running mirror, and returns its journal. */
async function afterHeartbeats({ options }: TestMirror): Promise<Journal> {
  const heartbeats = new Set<unknown>();
  await eventually(async () => {
    const journal = await new Journal(options).load();
    heartbeats.add(journal.get('seenAt'));
    expect(heartbeats.size).toBeGreaterThan(8);
  });
  return await new Journal(options).load();
}

test.concurrent('a standby is promoted without its source, and returns to it later', async () => {
  await using mirror = await TestMirror.create({ config: { 'message.timestamp.type': 'LogAppendTime' } });
  await mirror.source.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  const { ended } = mirror.start();
  await mirror.caughtUp();
  await mirror.from.stop(1);
  // The mirror's later heartbeats must not make the copy look newer.
  const lostAt = Date.now();
  await eventually(async () =>
    expect((await new Journal(mirror.options).load()).get('seenAt')).toBeGreaterThan(lostAt),
  );

  await using source = new Kafka({ brokers: mirror.from.bootstrap, timeoutMs: 200 });
  const problems = lines(/^source: unreachable.*cutover --force/);
  const age = /records are complete as of (\S+) \(\d+ seconds? ago\). The group offsets are complete as of/;
  expect(await mirror.status({ source })).toMatchObject({
    state: 'running',
    lag: null,
    problems,
    warnings: lines(age),
  });
  expect(await mirror.cutOver({ source })).toMatchObject({ problems });

  const forced = await forceCutOver(mirror.options);
  expect(forced).toEqual({ problems: [], warnings: lines(age, /beyond the copy/) });
  expect(Date.parse(age.exec(forced.warnings.join())?.[1] ?? '')).toBeLessThanOrEqual(lostAt);
  expect(await mirror.target.admin.describeConfig({ topic: 'orders' })).toMatchObject({
    'message.timestamp.type': { value: 'LogAppendTime' },
    'max.message.bytes': { value: '1048588' },
    'message.offset.gaps.enable': { value: 'false' },
  });
  expect(await mirror.status({ source })).toMatchObject({
    state: 'cut-over',
    problems: [],
    warnings: lines(age, /If it returns/),
  });
  expect(await forceCutOver(mirror.options)).toEqual({ problems: [], warnings: lines(age, /already cut over/) });

  await mirror.to.produce('orders', letters('x'));
  await mirror.from.restart(1);
  expect(await ended).toBeInstanceOf(TakenOverError);
  mirror.reverse();
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
  expect(await textOf(mirror.to)).toBe('0a 1b 2c 3x');
});

test.concurrent('the uncopied records are reported, even if applications wrote to the standby first', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.from.produce('orders', letters('de'));
  await mirror.planWithoutCopying();
  await mirror.to.produce('orders', letters('xyz'));
  expect((await mirror.status()).problems[0]).toMatch(/failed over to the target, run .*--force/);
  expect(await forceCutOver(mirror.options)).toMatchObject({ problems: [] });

  const problems = lines(/^orders-0: offsets 3 to 4 were not copied/);
  expect(await mirror.status()).toMatchObject({ problems });
  mirror.start();
  await eventually(() => expect(mirror.warnings).toEqual(problems));
  await mirror.stop();

  mirror.reverse();
  expect((await mirror.status()).problems[0]).toMatch(/offset 5 instead of 3.*only the old cluster/);
  await mirror.target.admin.deleteTopics(['orders']);
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
  expect(await textOf(mirror.to)).toBe('0a 1b 2c 3x 4y 5z');

  mirror.reverse();
  await mirror.from.produce('orders', letters('f'));
  await mirror.copy();
  expect(await textOf(mirror.to)).toBe('0a 1b 2c 3x 4y 5z 6f');
});

test.concurrent('records that reached the standby without an acknowledgment count as copied', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.from.produce('orders', letters('de'));
  {
    using _lost = mirror.to.intercept({ api: 'Produce', topic: 'orders', disconnect: 'after' });
    mirror.start();
    await eventually(async () => expect(await textOf(mirror.to)).toBe('0a 1b 2c 3d 4e'));
    await mirror.stop();
  }
  expect(await forceCutOver(mirror.options)).toMatchObject({ problems: [] });
  expect(await mirror.status()).toMatchObject({ state: 'cut-over', problems: [] });
});

test.concurrent('a changed source neither affects a promoted topic nor leads to advice to delete it', async () => {
  await using mirror = await TestMirror.create();
  await mirror.from.createTopics({ grown: {} });
  await mirror.copy();
  await forceCutOver(mirror.options);
  await mirror.source.admin.deleteTopics(['orders']);
  await mirror.source.admin.createPartitions({ grown: 2 });
  await mirror.from.createTopics({ orders: { records: letters('x') }, recent: { records: letters('x') } });
  await mirror.to.createTopics({ recent: { records: letters('y') } });

  const { problems } = await mirror.status();
  expect(problems).toEqual(
    lines(/^grown: .*new partitions/, /^orders: .*recreated/, /^recent: .*not copied/, /not running/),
  );
  mirror.start();
  await eventually(() => expect(mirror.warnings).toHaveLength(3));
  expect([...problems, ...mirror.warnings].join()).not.toMatch(/delete/i);
  expect(await mirror.target.admin.listOffsets({ grown: 'latest' })).toEqual({ grown: { 0: 0 } });
});

test.concurrent('a forced cutover fails if the target has no copy', async () => {
  await using mirror = await TestMirror.copied();
  expect(await forceCutOver({ ...mirror.options, name: 'typo' })).toMatchObject({
    problems: lines(/no topic of this/),
  });
  await mirror.target.admin.deleteTopics(['orders']);
  expect(await forceCutOver(mirror.options)).toEqual({
    problems: lines(/none of the copies/),
    warnings: lines(/the copied records/, /^orders: the target no longer lists/),
  });
});

test.concurrent('the ACL that fences the old cluster does not reach the promoted one', async () => {
  await using mirror = await TestMirror.copied();
  await forceCutOver(mirror.options);
  const write = { principal: 'User:shop', operation: 'WRITE', resourceType: 'TOPIC', resourceName: 'other' } as const;
  await mirror.source.admin.createAcls([{ ...write, permission: 'DENY' }]);
  mirror.start({ acls: true });
  await afterHeartbeats(mirror);
  await mirror.source.admin.deleteTopics(['orders']);
  await afterHeartbeats(mirror);
  expect(await mirror.target.admin.describeAcls()).toEqual([]);
});

test.concurrent('a standby that is restored after a failback gets ACLs, and the advice for a standby', async () => {
  await using mirror = await TestMirror.copied();
  await forceCutOver(mirror.options);
  mirror.reverse();
  await mirror.copy();
  await mirror.cutOver();
  mirror.reverse();
  const acl = { principal: 'User:shop', operation: 'READ', resourceType: 'TOPIC', resourceName: 'other' } as const;
  await mirror.source.admin.createAcls([acl]);
  mirror.start({ acls: true });
  await mirror.caughtUp();
  await eventually(async () => expect(await mirror.target.admin.describeAcls()).toMatchObject([acl]));
  await mirror.stop();

  await mirror.source.admin.deleteTopics(['orders']);
  await mirror.from.createTopics({ orders: {} });
  expect((await mirror.status()).problems[0]).toMatch(/^orders: the source topic was recreated.*to start over/);
});

test.concurrent.each<[string, (mirror: TestMirror) => Promise<unknown>]>([
  [
    'a topic whose settings it may not read',
    async ({ from, source }) => {
      await from.createTopics({ secret: { records: letters('x') } });
      const topic = { resourceType: 'TOPIC', resourceName: 'secret' } as const;
      await source.admin.createAcls([{ ...topic, principal: 'User:*', operation: 'READ' }]);
    },
  ],
  [
    'a partition that it cannot add',
    async ({ to, source }) => {
      to.intercept({ api: 'CreatePartitions', error: 'POLICY_VIOLATION' });
      await source.admin.createPartitions({ orders: 2 });
    },
  ],
])('the copy does not count as complete while the mirror lacks %s', async (_, change) => {
  await using mirror = await TestMirror.copied();
  await change(mirror);
  const changedAt = Date.now();
  mirror.start();
  const journal = await afterHeartbeats(mirror);
  expect(journal.get('recordsCompleteAt')).toBeLessThan(changedAt);
});

test.concurrent('the copy does not count as complete while an open transaction delays other records', async () => {
  await using mirror = await TestMirror.copied();
  await using producer = mirror.source.producer({ transactionalId: 'shop' });
  await producer.transaction(async (transaction) => {
    await transaction.send('orders', letters('x'));
    await mirror.from.produce('orders', letters('d'));
    const acknowledgedAt = Date.now();
    mirror.start();
    const journal = await afterHeartbeats(mirror);
    expect(journal.get('recordsCompleteAt')).toBeLessThan(acknowledgedAt);
  });
});

test.concurrent('a forced cutover names the topics that it leaves out', async () => {
  await using mirror = await TestMirror.create();
  await mirror.from.createTopics({ later: {} });
  await mirror.copy();
  const { warnings } = await forceCutOver({ ...mirror.options, topics: (name) => name === 'orders' });
  expect(warnings).toContainEqual(expect.stringMatching(/^later: not part of this cutover/));
});
