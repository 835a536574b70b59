/** Tests the routes for job queues, and the group routes with a share group. */
import { Kafka, UnrecoverableError } from '@tidelog/client';
import { silentLogger } from '@tidelog/core';
import type { AclImage } from '@tidelog/metadata';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { DeadJobPage } from '../api/queues.ts';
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
  await queue.add(['bad 1', 'bad 2', 'slow', 'waiting']);
  await queue.add('later', { delayMs: 3_600_000 });
  const started = Promise.withResolvers<void>();
  const handler = async ({ value }: { readonly value: string }): Promise<void> => {
    if (value.startsWith('bad')) throw new UnrecoverableError(`cannot send ${value}`);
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

test('a queue has its job counts, except those that the user may not describe', async () => {
  const visible = { name: 'emails', pending: 1, running: 1, delayed: 1, workers: 1 };
  await eventually('/queues').toEqual([{ ...visible, dead: 2 }]);
  denied = 'DESCRIBE TOPIC dlq.emails';
  expect(await read('/queues/emails')).toEqual(visible);
  denied = 'DESCRIBE GROUP emails';
  expect(await read('/queues')).toEqual([]);
  expect(await read('/queues/emails')).toEqual({ name: 'emails', delayed: 1, dead: 2 });
});

test('the group routes report the lag and members of a share group, and reset its offsets', async () => {
  const offsets = [{ topic: 'emails', committed: 2, end: 4, lag: 2 }];
  await eventually('/groups/emails').toMatchObject({ type: 'share', lag: 2, members: [{}], offsets });
  expect(await read('/groups')).toContainEqual(expect.objectContaining({ groupId: 'emails', type: 'share', lag: 2 }));
  await kafka.admin.alterShareGroupOffsets('audit', { emails: 'earliest' });
  expect(await read('/groups/audit/offsets', { to: 'latest', dryRun: false })).toMatchObject([{ before: 0, after: 4 }]);
  expect(await read('/groups/audit')).toMatchObject({ lag: 0 });
});

test.each([
  ['READ TOPIC emails', '/queues/emails/dead', undefined],
  ['READ TOPIC dlq.emails', '/queues/emails/dead', undefined],
  ['WRITE TOPIC emails', '/queues/emails/redrive', { max: 1 }],
  ['READ TOPIC dlq.emails', '/queues/emails/redrive', { max: 1 }],
  ['CREATE TOPIC emails.redriven', '/queues/emails/redrive', { max: 1 }],
  ['WRITE TRANSACTIONAL_ID emails.redrive', '/queues/emails/redrive', { max: 1 }],
  ['WRITE TOPIC emails.redriven', '/queues/emails/redrive', { max: 1 }],
])('%s is required for %s', async (permission, path, body) => {
  denied = permission;
  expect((await send(path, body)).status).toBe(403);
});

test('a redrive needs a bounded selection of an existing queue', async () => {
  for (const body of [{}, { max: 1001 }, { jobs: [] }])
    expect((await send('/queues/emails/redrive', body)).status).toBe(400);
  expect((await send('/queues/typo/redrive', { max: 1 })).status).toBe(404);
});

test('dead jobs have their errors and values, and a job is redriven only once', async () => {
  const page = (await read('/queues/emails/dead?limit=1')) as DeadJobPage;
  const first = { error: expect.stringContaining('cannot send bad 1'), attempts: 1, value: { text: '"bad 1"' } };
  expect(page).toMatchObject({ topic: 'dlq.emails', jobs: [first], isComplete: false });
  const jobs = page.jobs.map(({ partition, offset }) => ({ partition, offset }));
  expect(await read('/queues/emails/redrive', { jobs })).toEqual({ redriven: 1 });
  expect(await read('/queues/emails/redrive', { jobs })).toEqual({ redriven: 0 });
  await eventually('/queues/emails/dead').toMatchObject({ jobs: [{ value: { text: '"bad 2"' } }], isComplete: true });
});

test('records that no redrive has written do not break the list of queues', async () => {
  await kafka.queue('hostile').setUp();
  await kafka.admin.createTopics({ 'hostile.redriven': { partitions: 1 } });
  const producer = kafka.producer();
  for (const value of [`{"commitId":[${'{},'.repeat(100_000)}{}]}`, '{', 'null'])
    await producer.send('hostile.redriven', { value });
  await eventually('/queues').toContainEqual(expect.objectContaining({ name: 'hostile', dead: 0 }));
});

test('the jobs in a huge batch are counted by their offsets', async () => {
  const producer = kafka.producer({ compression: 'zstd', maxRequestBytes: 8_000_000 });
  await producer.send('hostile', { value: ' '.repeat(4_000_000) });
  await eventually('/queues/hostile').toMatchObject({ pending: 1 });
});

test('a queue whose redriven topic has a huge batch has unknown counts, and the others are unaffected', async () => {
  await kafka
    .producer({ compression: 'zstd', maxRequestBytes: 8_000_000 })
    .send('hostile.redriven', { value: ' '.repeat(4_000_000) });
  await eventually('/queues').toEqual([
    expect.objectContaining({ name: 'emails', dead: 1 }),
    { name: 'hostile', running: 0, workers: 0 },
  ]);
});
