/** Tests the routes for job queues, and the group routes with a share group. */
import { Kafka, UnrecoverableError, type Job } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import type { AclImage } from '@tidelog/metadata';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { JobPage } from '../api/queues.ts';
import { adminOptions } from '../testing/admin-options.ts';
import { openAdmin, type AdminEndpoint } from './admin-endpoint.ts';

let cluster: TestCluster;
let kafka: Kafka;
let admin: AdminEndpoint | undefined;
/** The one permission that the user lacks, such as `READ TOPIC emails`. */
let denied = '';
const finished = Promise.withResolvers<void>();

function acls(): Map<string, AclImage> {
  const aclOf = (permissionType: number, text: string): [string, AclImage] => {
    const [operation, type, resourceName] = text.split(' ') as ['READ', 'TOPIC', string];
    const resource = { resourceType: AclResourceType[type], resourceName, patternType: AclPatternType.LITERAL };
    return [
      text,
      { ...resource, id: text, principal: 'User:*', host: '*', operation: AclOperationCode[operation], permissionType },
    ];
  };
  const allowed = ['ALL TOPIC *', 'ALL GROUP *', 'ALL TRANSACTIONAL_ID *'].map((text) =>
    aclOf(AclPermissionType.ALLOW, text),
  );
  return new Map(denied === '' ? allowed : [...allowed, aclOf(AclPermissionType.DENY, denied)]);
}

beforeAll(async () => {
  cluster = await createCluster();
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const authorizer = { superUsers: [], allowEveryoneIfNoAclFound: false };
  admin = await openAdmin({ ...adminOptions(), authorizer, acls }, cluster.bootstrap);
  // The queue ends up with two dead jobs, one running job, one pending job and one delayed job.
  const queue = kafka.queue<string>('emails');
  await queue.addBulk(['bad 1', 'bad 2', 'slow', 'waiting'].map((value) => ({ value })));
  await queue.add('later', { delayMs: 3_600_000 });
  const started = Promise.withResolvers<void>();
  const handler = async ({ value, setProgress }: Job<string>): Promise<void> => {
    if (value.startsWith('bad')) throw new UnrecoverableError(`cannot send ${value}`);
    setProgress({ sent: 1 });
    started.resolve();
    await finished.promise;
  };
  queue.work(handler, { concurrency: 1 });
  await started.promise;
});

beforeEach(() => void (denied = ''));

afterAll(async () => {
  finished.resolve();
  await admin?.close();
  await kafka.close();
  await cluster.close();
});

function send(path: string, body?: object): Promise<Response> {
  const init = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return fetch(`http://127.0.0.1:${admin?.port}/api${path}`, init);
}

const read = async (path: string, body?: object): Promise<unknown> => await (await send(path, body)).json();
const eventually = (path: string) => expect.poll(() => read(path), { timeout: 60_000 });

test('a queue is listed with its job counts if the user may describe it', async () => {
  const status = { waiting: 1, active: 1, delayed: 1, dead: 2, workers: 1 };
  await eventually('/queues').toMatchObject([{ name: 'emails', status }]);
  denied = 'DESCRIBE TOPIC emails';
  expect(await read('/queues')).toEqual([]);
});

test('an active job is listed with its progress', async () => {
  await eventually('/queues/emails/jobs?state=active').toMatchObject({ jobs: [{ progress: '{"sent":1}' }] });
});

test('the topic list marks a queue', async () => {
  await eventually('/topics').toContainEqual(expect.objectContaining({ name: 'emails', isQueue: true }));
});

test('the group routes report the lag and members of a share group, and reset its offsets', async () => {
  await kafka.admin.createTopics({ images: { partitions: 1 } });
  await kafka.producer().send('images', [{ value: 'a' }, { value: 'b' }]);
  for (const group of ['resizer', 'audit']) await kafka.admin.alterShareGroupOffsets(group, { images: 'earliest' });
  void kafka.shareConsumer({ group: 'resizer', topics: ['images'] }).run(({ offset }) => offset && finished.promise);
  const offsets = [{ topic: 'images', committed: 1, end: 2, lag: 1 }];
  await eventually('/groups/resizer').toMatchObject({ type: 'share', lag: 1, members: [{}], offsets });
  expect(await read('/groups')).toContainEqual(expect.objectContaining({ groupId: 'resizer', type: 'share', lag: 1 }));
  expect(await read('/groups/audit/offsets', { to: 'latest', dryRun: false })).toMatchObject([{ before: 0, after: 2 }]);
  expect(await read('/groups/audit')).toMatchObject({ lag: 0 });
});

test.each([
  ['READ', 'jobs', undefined],
  ['WRITE', 'jobs', { value: '1' }],
  ['WRITE', 'schedule', { id: 'a', value: '1', everyMs: 1000 }],
  ['WRITE', 'redrive', { max: 1 }],
  ['WRITE', 'cancel', { id: 'a' }],
  ['WRITE', 'reschedule', { id: 'a' }],
  ['WRITE', 'unschedule', { id: 'a' }],
  ['ALTER', 'pause', { isPaused: true }],
  ['ALTER', 'limits', {}],
  ['ALTER_CONFIGS', 'retain', { state: 'dead' }],
  ['DELETE', 'purge', { state: 'dead' }],
])('%s on the topic is required for %s', async (operation, action, body) => {
  denied = `${operation} TOPIC emails`;
  expect((await send(`/queues/emails/${action}`, body)).status).toBe(403);
});

test('a redrive needs a bounded selection of an existing queue', async () => {
  for (const body of [{}, { max: 1001 }, { ids: [] }])
    expect((await send('/queues/emails/redrive', body)).status).toBe(400);
  expect((await send('/queues/typo/redrive', { max: 1 })).status).toBe(404);
});

test('dead jobs are paged newest first with their stack traces, and the actions change them', async () => {
  const { jobs, next } = (await read('/queues/emails/jobs?state=dead&limit=1')) as JobPage;
  const stack: unknown = expect.stringContaining('at handler');
  expect(jobs).toMatchObject([{ error: 'cannot send bad 2', stack, value: { text: '"bad 2"' } }]);
  expect(await read(`/queues/emails/jobs?state=dead&after=${next}`)).toMatchObject({
    jobs: [{ error: 'cannot send bad 1' }],
  });
  const id = jobs[0]?.id;
  for (const count of [1, 0]) expect(await read('/queues/emails/redrive', { ids: [id] })).toEqual({ count });
  await send('/queues/emails/reschedule', { id, at: 1e13 });
  expect(await read(`/queues/emails/jobs?id=${id}`)).toMatchObject({ jobs: [{ state: 'delayed', dueAt: 1e13 }] });
  const actions = { cancel: { id }, purge: { state: 'dead' }, pause: { isPaused: true }, limits: { concurrency: 2 } };
  for (const [action, body] of Object.entries(actions)) await send(`/queues/emails/${action}`, body);
  const status = { delayed: 1, dead: 0, isPaused: true, limits: { concurrency: 2 } };
  expect(await read('/queues/emails')).toMatchObject({ status });
});

test.each(['cancel', 'reschedule', 'unschedule'])('%s fails for an unknown ID', async (action) => {
  expect((await send(`/queues/emails/${action}`, { id: 'typo' })).status).toBe(404);
});

test('a duplicate job and an invalid schedule are rejected', async () => {
  for (const status of [201, 409])
    expect((await send('/queues/emails/jobs', { id: 'once', value: '1' })).status).toBe(status);
  expect((await send('/queues/emails/jobs', { id: 'once', value: '2', replace: true })).status).toBe(201);
  for (const repeat of [{}, { cron: 'daily' }, { cron: '0 9 * * *', timeZone: 'Berlin' }, { everyMs: 1 }])
    expect((await send('/queues/emails/schedule', { id: 'a', value: '1', ...repeat })).status).toBe(400);
});

test('schedules are listed in pages', async () => {
  for (const id of ['z1', 'z2', 'z3']) await send('/queues/emails/schedule', { id, value: '1', cron: '0 9 29 2 *' });
  const page = await read('/queues/emails/schedules?limit=1&after=z1');
  expect(page).toMatchObject({ schedules: [{ id: 'z2', cron: '0 9 29 2 *' }], next: 'z2' });
});
