/** Tests job queues across leader changes and the limits of a broker. */
import { Chunks, must, SeededRandom, silentLogger } from '@tidelog/base';
import { AwaitJobs, ProtocolError, type Api } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, routeTo, type RequestEvent } from '../index.ts';
import { eventually } from '../testing/share-groups.ts';

const dayMs = 86_400_000;
const withAuthorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const connect = ({ bootstrap }: TestCluster): Kafka =>
  new Kafka({ brokers: bootstrap, logger: silentLogger, retryBackoffMs: 10, retryBackoffMaxMs: 100 });
const partitionOf = async ({ admin }: Kafka) => must((await admin.describeTopics(['jobs']))['jobs']?.partitions[0]);

test.concurrent('running jobs and an open transaction survive leader changes', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = connect(cluster);
  const queue = kafka.queue<string>('jobs');
  const gate = Promise.withResolvers<void>();
  const starts: string[] = [];
  queue.work(({ value }) => starts.push(value) && gate.promise, { concurrency: 10 });
  await kafka.producer({ transactionalId: 'open' }).transaction(async (transaction) => {
    await queue.add('committed', { transaction });
    for (const how of ['stop', 'kill'] as const) {
      await queue.add(how);
      await eventually(() => expect(starts).toContain(how));
      const { leaderId } = await partitionOf(kafka);
      await cluster[how](leaderId);
      await cluster.restart(leaderId);
      await eventually(async () => expect((await partitionOf(kafka)).inSyncReplicas).toHaveLength(3));
    }
  });
  gate.resolve();
  await cluster.waitForGroup('jobs');
  expect(starts).toEqual(['stop', 'kill', 'committed']);
});

test.concurrent('an open transaction does not hold up the jobs of others, even after a restart', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue<string>('jobs');
  const runs: string[] = [];
  const add = (value: string) =>
    kafka.producer({ transactionalId: value }).transaction((transaction) => queue.add(value, { transaction }));
  await kafka.producer({ transactionalId: 'open' }).transaction(async (transaction) => {
    await queue.add('open', { transaction });
    expect(await queue.cancel((await add('canceled')).id)).toBe('waiting');
    await add('committed');
    queue.work(({ value }) => runs.push(value));
    await eventually(async () =>
      expect([runs, await queue.describe()]).toMatchObject([['committed'], { waiting: 0, active: 0 }]),
    );
    await cluster.restart(1);
  });
  await cluster.waitForGroup('jobs');
  expect(runs).toEqual(['committed', 'open']);
});

test.concurrent('a due job counts as waiting while the leader has too few in-sync replicas', async () => {
  await using cluster = await createCluster({ brokers: 3, settings: { 'min.insync.replicas': 3 } });
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  await queue.add('job', { delayMs: 600_000 });
  await cluster.stop(((await partitionOf(kafka)).leaderId % 3) + 1);
  await eventually(async () => expect((await partitionOf(kafka)).inSyncReplicas).toHaveLength(2));
  await cluster.clock.advance({ minutes: 20 });
  await eventually(async () => expect(await queue.describe()).toMatchObject({ waiting: 1, delayed: 0 }));
});

test.concurrent('an idle leader commits a record for reads, which a replaced leader could not', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  await queue.setUp();
  const logEnd = async () => (await cluster.records('jobs', { format: 'buffer' })).length;
  const before = await logEnd();
  await eventually(async () => expect([await queue.get('job'), (await logEnd()) > before]).toEqual([undefined, true]));
});

test.concurrent('a schedule is overdue while its principal lacks the Write permission', async () => {
  await using cluster = await createCluster({ settings: withAuthorizer });
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  await queue.schedule('daily', 'job', { everyMs: dayMs });
  const acl = { principal: 'User:ANONYMOUS', resourceType: 'TOPIC', resourceName: 'jobs', operation: 'READ' } as const;
  await kafka.admin.createAcls([acl]);
  await eventually(() => expect(queue.cancel('none')).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED'));
  await cluster.clock.advance({ days: 2 });
  const { waiting, oldestDueAgeMs } = must(await queue.describe());
  expect([waiting, oldestDueAgeMs >= dayMs]).toEqual([0, true]);
});

test.concurrent("a schedule for another user needs that user's permission, and CLUSTER_ACTION", async () => {
  await using cluster = await createCluster({ settings: withAuthorizer });
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  const declare = (id: string) =>
    queue.scheduleFor({ principal: `User:${id}`, remoteAddress: '::1' }, { id, value: 1 }, { everyMs: dayMs });
  await Promise.all([declare('allowed'), declare('revoked')]);
  const onQueue = { resourceType: 'TOPIC', resourceName: 'jobs', operation: 'WRITE' } as const;
  await kafka.admin.createAcls([
    { ...onQueue, principal: 'User:allowed' },
    { ...onQueue, principal: 'User:ANONYMOUS' },
    { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', operation: 'DESCRIBE', principal: 'User:ANONYMOUS' },
  ]);
  await eventually(() => expect(declare('revoked')).rejects.toThrow('CLUSTER_AUTHORIZATION_FAILED'));
  await cluster.clock.advance({ days: 1, minutes: 1 });
  await eventually(async () => expect(await queue.describe()).toMatchObject({ waiting: 1 }));
  expect((await queue.describe())?.oldestDueAgeMs).toBeGreaterThanOrEqual(60_000);
});

test.concurrent('a full queue rejects new jobs, but retries its own and leaves space for other queues', async () => {
  await using cluster = await createCluster({ settings: { 'max.state.bytes': 'job_queues:200000' } });
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs', { backoff: () => 1 });
  await queue.add('flaky');
  await expect(queue.addBulk(range(2000).map((value) => ({ value, delayMs: dayMs })))).rejects.toThrow(
    /queue is full.*max\.state\.bytes/,
  );
  await kafka.queue('other').add('job');
  const completed = Promise.withResolvers();
  queue.work(({ attempt }) => attempt === 2 || Promise.reject(new Error('no')), { onCompleted: completed.resolve });
  expect(await completed.promise).toMatchObject({ value: 'flaky', attempt: 2 });
});

test.concurrent('only the memory budget limits the schedules, which are listed in pages', async () => {
  await using cluster = await createCluster({ settings: { 'max.state.bytes': 'job_queues:10000000' } });
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  const ids = range(1300).map((index) => `customer-${index}`);
  const outcomes = await Promise.allSettled(ids.map((id) => queue.schedule(id, 1, { everyMs: dayMs })));
  const stored = ids.filter((_, index) => outcomes[index]?.status === 'fulfilled');
  expect(stored.length).toBeGreaterThan(1100);
  expect(outcomes.find(({ status }) => status === 'rejected')).toMatchObject({ reason: { code: 'POLICY_VIOLATION' } });
  expect(await queue.describe()).toMatchObject({ schedules: stored.length });
  const listed: string[] = [];
  let after: string | undefined;
  do {
    const { schedules, next } = await queue.listSchedules({ after });
    listed.push(...schedules.map(({ id }) => id));
    after = next;
  } while (after !== undefined);
  expect(listed).toEqual(stored.toSorted());
});

test.concurrent('finished jobs leave the disk while an earlier job waits for a year', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  await queue.add('renewal', { id: 'next year', delayMs: 365 * dayMs });
  await queue.addBulk(range(50).map((value) => ({ value })));
  const runs: unknown[] = [];
  queue.work(({ value }) => runs.push(value), { concurrency: 50 });
  await cluster.waitForGroup('jobs');
  await cluster.clock.advance({ hours: 2 });
  await cluster.waitForGroup('jobs');
  await cluster.clock.advance({ minutes: 1 });
  const stored = (await cluster.records('jobs', { format: 'buffer' })).filter(({ value }) => value !== null);
  expect(stored.map(({ key }) => String(key)).filter((key) => !['\0q', '\0r0', '\0r1'].includes(key))).toEqual([
    'next year',
  ]);
  await cluster.restart(1);
  await cluster.clock.advance({ days: 365 });
  await cluster.waitForGroup('jobs');
  expect(runs.slice(50)).toEqual(['renewal']);
});

test.concurrent('a repeated AddJobs request does not bring back a finished job, even after a restart', async () => {
  await using cluster = await createCluster();
  const sent: RequestEvent[] = [];
  await using kafka = new Kafka({
    brokers: cluster.bootstrap,
    requestListener: { onSent: (event) => void sent.push(event) },
  });
  const queue = kafka.queue('jobs');
  await queue.cancel((await queue.add('job')).id);
  await cluster.restart(1);
  const { api, request } = must(sent.findLast((event) => event.api.name === 'AddJobs'));
  expect(await kafka.cluster.request(routeTo.broker(1), api, request)).toMatchObject({ errorCode: 0, duplicates: [] });
  expect(await queue.describe()).toMatchObject({ waiting: 0, active: 0 });
});

test.concurrent('corrupted copies of real requests get responses, and leave a queue that loads', async () => {
  await using cluster = await createCluster();
  const samples: [Api, Buffer][] = [];
  const onSent = ({ api, request }: RequestEvent): void => {
    if (/Job|Queue|Schedule/.test(api.name) && api !== AwaitJobs)
      samples.push([api, api.request.encode(request, api.versions.max).toBuffer()]);
  };
  const recorder = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger, requestListener: { onSent } });
  const queue = recorder.queue<string>('jobs', { attempts: 2, backoff: () => 0 });
  await queue.addBulk(['a', 'b'].map((value) => ({ value, id: value, name: 'n', headers: { h: 'v' } })));
  await queue.reschedule('a');
  await queue.setLimits({ concurrency: 5, rate: { max: 100, perMs: 1 } });
  await queue.schedule('cron', 'c', { cron: '0 9 29 2 *' });
  await queue.schedule('interval', 'i', { everyMs: dayMs });
  queue.work(() => Promise.reject('no'));
  await cluster.waitForGroup('jobs');
  await Promise.all([
    queue.list({ state: 'dead' }),
    queue.listSchedules(),
    queue.redrive(),
    queue.purge(),
    queue.cancel('a'),
  ]);
  await recorder.close();

  await using kafka = connect(cluster);
  const random = new SeededRandom(1);
  for (const _ of range(1000)) {
    const [api, sample] = must(samples[random.below(samples.length)]);
    const bytes = Buffer.from(sample);
    bytes[random.below(bytes.length)] = [0, 1, 0x7f, 0xff][random.below(6)] ?? random.below(256);
    try {
      const request = api.request.decode(Chunks.of(bytes), api.versions.max);
      api.request.encode(request, api.versions.max);
      await kafka.cluster.requestOnce(routeTo.broker(1), api, request);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
  await cluster.restart(1);
  await cluster.clock.advance({ days: 2 });
  expect(await kafka.queue('jobs').add('job')).toMatchObject({ isDuplicate: false });
});
