/** Tests job queues whose logs are restored from a backup or replaced after corruption. */
import type { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { BackedUpCluster, eventually } from '../testing/backed-up-cluster.ts';

const dayMs = 86_400_000;

/** Runs the due jobs of a queue, and returns their IDs. */
async function drain(kafka: Kafka, name: string): Promise<string[]> {
  const ids: string[] = [];
  await using _ = kafka.queue(name).work(({ id }) => ids.push(id));
  await eventually(() => kafka.queue(name).describe()).toMatchObject({ waiting: 0, active: 0 });
  return ids.sort();
}

test('a restored cluster and a restored topic have the whole state of a queue', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { kafka } = cluster;
  const queue = kafka.queue<string>('jobs', { attempts: 1 });
  const add = (...ids: string[]) => queue.addBulk(ids.map((value) => ({ value, id: value })));
  await queue.setLimits({ concurrency: 7 });
  await kafka.admin.alterConfig({ topic: 'jobs' }, { 'internal.segment.bytes': 1000 });
  await queue.schedule('daily', 'daily', { everyMs: dayMs });
  await queue.add('delayed', { id: 'delayed', delayMs: dayMs });
  await add('completed', 'dead', 'active');
  const worker = queue.work(
    ({ id }) => id === 'completed' || (id === 'dead' ? Promise.reject('no') : new Promise(() => undefined)),
    { lockMs: 1000, closeTimeoutMs: 0 },
  );
  await eventually(() => queue.describe()).toMatchObject({ waiting: 0, active: 1, dead: 1 });
  await add('waiting', 'canceled');
  await queue.cancel('canceled');
  await queue.pause();
  await eventually(() => cluster.partition('jobs')?.remote?.endOffset).toBeGreaterThan(0);
  const { schedules } = await queue.listSchedules();
  const transaction = kafka.producer({ transactionalId: 'open' }).transaction(async (transaction) => {
    await queue.add('uncommitted', { transaction });
    await cluster.backedUp();
    expect(await cluster.restoreTopic('jobs', { newName: 'copy' })).toBe('');
    await check(kafka, 'copy');
    throw new Error('abort');
  });
  const check = async (client: Kafka, name: string): Promise<void> => {
    await eventually(() => client.listQueues()).toContain(name);
    const restored = client.queue<string>(name);
    const state = { isPaused: true, limits: { concurrency: 7 }, schedules: 1, delayed: 1, dead: 1 };
    expect(await restored.describe()).toMatchObject(state);
    expect(await restored.listSchedules()).toMatchObject({ schedules });
    expect(await restored.get('dead')).toMatchObject({ value: 'dead', error: 'no' });
    const added = await restored.addBulk(['waiting', 'new'].map((value) => ({ value, id: value })));
    expect(added).toMatchObject([{ isDuplicate: true }, { isDuplicate: false }]);
    await restored.resume();
    expect(await drain(client, name)).toEqual(['active', 'new', 'waiting']);
  };
  await expect(transaction).rejects.toThrow('abort');
  cluster.kill();
  worker.stop();
  await using restored = await BackedUpCluster.restore(cluster.bucket);
  await check(restored.kafka, 'jobs');
});

test('a queue reads its log ahead of cold consumers', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.queue('jobs').add('job', { id: 'job' });
  using read = vi.spyOn(must(cluster.node().broker?.broker.replicas.get('jobs', 0)?.log), 'read');
  await cluster.kafka.queue('jobs').get('job');
  expect(read).toHaveBeenCalledWith(expect.objectContaining({ rechecks: true, priority: 'normal' }));
});

test.for(['delivery', 'replay'])('an intact replica takes over if the %s finds a corrupt batch', async (when) => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 2, { 'min.insync.replicas': 1 });
  const config = { 'job.queue.enable': true, 'cleanup.policy': 'compact' };
  await cluster.kafka.admin.createTopics({ jobs: { assignment: [[2, 1]], config } });
  await cluster.kafka.queue('jobs').add('job', { id: 'job' });
  // After a restart, the leader reads the job from its file, which it verifies only once.
  await cluster.stop(2);
  await cluster.start(2);
  await eventually(() => cluster.partition('jobs')?.isr).toHaveLength(2);
  await cluster.kafka.admin.electLeaders('preferred');
  await eventually(() => cluster.node(2).broker?.broker.queues.stats()).toHaveLength(1);
  const { replicas, queues } = must(cluster.node(2).broker).broker;
  const file = cluster.disk(2).open(must(replicas.get('jobs', 0)?.log?.segments()[0]?.path), 'write');
  file.write([Buffer.from('corrupt')], 61);
  file.close();
  const queue = queues.get('jobs');
  if (when === 'replay' && 'fail' in queue) queue.fail('a test reloads the queue');
  expect(await drain(cluster.kafka, 'jobs')).toEqual(['job']);
  expect(cluster.partition('jobs')?.leader).toBe(1);
});
