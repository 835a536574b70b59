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
  expect(await mirror.status({ source })).toMatchObject({ state: 'cut-over', problems: [] });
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
