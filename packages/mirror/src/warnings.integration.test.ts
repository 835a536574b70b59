import type { Topic } from '@tidelog/client';
import { zeroUuid } from '@tidelog/base';
import { expect, test, vi } from 'vitest';
import { planMirror } from './dry-run.ts';
import { forceCutOver } from './standby.ts';
import { eventually, lines, TestMirror } from './testing/test-mirror.ts';

/** Makes the source's topic look like that of a cluster that the fixture cannot start. */
async function changeMetadata({ source: { cluster } }: TestMirror, change: (topic: Topic) => Partial<Topic>) {
  const topic = await cluster.topicMetadata('orders');
  vi.spyOn(cluster, 'topicMetadata').mockResolvedValue({ ...topic, ...change(topic) });
}

test.concurrent('a source without topic IDs causes a warning', async () => {
  await using mirror = await TestMirror.create();
  await changeMetadata(mirror, () => ({ topicId: zeroUuid }));
  const warnings = lines(/^source: before Kafka 2.8/);
  expect(await mirror.status()).toMatchObject({ warnings });
  mirror.start();
  await eventually(() => expect(mirror.warnings.slice(0, 1)).toEqual(warnings));
});

test.concurrent('a dry run reports fewer replicas, denied creations, and the same topic on both sides', async () => {
  await using mirror = await TestMirror.create();
  await changeMetadata(mirror, ({ partitions }) => ({
    partitions: partitions.map((partition) => ({ ...partition, replicas: [1, 2, 3] })),
  }));
  expect(await planMirror(mirror.options)).toMatchObject({ warnings: lines(/replication.factor is only 1/) });

  const denied = mirror.to.intercept({ api: 'CreateTopics', error: 'POLICY_VIOLATION' });
  expect(await planMirror(mirror.options)).toMatchObject({ problems: lines(/^orders: /, /^_tidelog_mirror_test: /) });
  denied.remove();

  await mirror.to.createTopics({ orders: {} });
  const { topicId } = await mirror.target.cluster.topicMetadata('orders');
  await changeMetadata(mirror, () => ({ topicId }));
  expect(await planMirror(mirror.options)).toMatchObject({ problems: lines(/^orders: .*have the same topic/) });
});

test.concurrent('a merge reports a topic that the target lacks', async () => {
  await using mirror = await TestMirror.create();
  const { problems } = await planMirror({ ...mirror.options, merge: true });
  expect(problems).toEqual(lines(/^orders: Cannot find the topic on the target/));
});

test.concurrent('the mirror logs the deletion of a topic on either side', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.target.admin.deleteTopics(['orders']);
  mirror.start();
  await mirror.caughtUp();
  expect(mirror.warnings.join()).toContain('orders: the target topic has a new ID');
  await mirror.source.admin.deleteTopics(['orders']);
  await eventually(() => expect(mirror.warnings.join()).toContain('orders: the source no longer lists this topic'));
});

test.concurrent('a forced cutover warns about a copy that was never complete, and about missing users', async () => {
  await using mirror = await TestMirror.create();
  await mirror.planWithoutCopying();
  const acl = { principal: 'User:shop', operation: 'READ', resourceType: 'TOPIC', resourceName: 'other' } as const;
  await mirror.target.admin.createAcls([acl]);
  expect(await forceCutOver(mirror.options)).toEqual({
    problems: [],
    warnings: lines(/records are not known to have ever been complete/, /beyond the copy/, /^User:shop: has ACLs/),
  });
});
