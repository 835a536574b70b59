import { Kafka } from '@tidelog/client';
import type { ClusterView, ConfigView, GroupSummary, GroupView, TopicView } from '@tidelog/operations/views';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { Value } from 'typebox/value';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { EventPage } from '../api/events.ts';
import type { RecordPage } from '../api/records.ts';
import { adminOptions } from '../testing/admin-options.ts';
import { openAdmin, type AdminEndpoint } from './admin-endpoint.ts';

interface OpenApiOperation {
  readonly responses: Record<
    string,
    { readonly content: { readonly 'application/json': { readonly schema: object } } }
  >;
}

let cluster: TestCluster;
let admin: AdminEndpoint;
const options = adminOptions();

beforeAll(async () => {
  cluster = await createCluster({ brokers: 1 });
  admin = await open();
});

afterAll(async () => {
  await admin.close();
  await cluster[Symbol.asyncDispose]();
});

async function open(value?: string): Promise<AdminEndpoint> {
  const token = value === undefined ? undefined : { value, principal: 'User:admin' };
  const opened = await openAdmin(
    { ...options, authentication: { ...options.authentication, token } },
    cluster.bootstrap,
  );
  if (opened === undefined) throw new Error('the admin API did not open');
  return opened;
}

async function call(
  path: string,
  init: RequestInit = {},
  { port } = admin,
): Promise<{ status: number; body: unknown }> {
  const response = await fetch(`http://127.0.0.1:${port}/api${path}`, init);
  return { status: response.status, body: await response.json() };
}

function post(path: string, body: unknown): Promise<{ status: number; body: unknown }> {
  return call(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
}

async function get<T>(path: string): Promise<T> {
  const { status, body } = await call(path);
  expect([status, body]).toEqual([200, expect.anything()]);
  return body as T;
}

test('the API creates a topic, produces and reads records, and describes the cluster', async () => {
  const made = await post('/topics', { name: 'orders', partitions: 2, configs: { 'retention.ms': '60000' } });
  expect(made).toMatchObject({ status: 201, body: { name: 'orders', partitions: 2, replicationFactor: 1 } });
  const first = await post('/topics/orders/records', { key: 'k', value: '<b>one</b>', headers: { trace: 'a' } });
  expect(first).toMatchObject({ status: 201, body: { offset: 0 } });
  await post('/topics/orders/records', { key: 'k', value: null });
  const { records } = await get<RecordPage>('/topics/orders/records');
  expect(records.map(({ offset, value }) => [offset, value])).toEqual([
    [1, null],
    [0, { size: 10, text: '<b>one</b>' }],
  ]);
  expect(records[1]?.headers).toEqual([['trace', { size: 1, text: 'a' }]]);
  const topic = await get<TopicView>('/topics/orders');
  const configs = await get<ConfigView[]>('/topics/orders/configs');
  expect(configs.filter(({ source }) => source === 'here')).toMatchObject([{ name: 'retention.ms', value: '60000' }]);
  expect(new Set(topic.partitionList.map(({ endOffset }) => endOffset))).toEqual(new Set([0, 2]));
  const view = await get<ClusterView>('/cluster');
  expect(view).toMatchObject({ controllerId: 1, offline: { count: 0 }, underReplicated: { count: 0 } });
  expect(view.brokers).toMatchObject([{ nodeId: 1, state: 'up', isVoter: true }]);
});

test('the cluster view reports under-replicated partitions and the broker that is down', async () => {
  await using larger = await createCluster({ brokers: 3 });
  const own = await openAdmin(options, larger.bootstrap);
  await using kafka = new Kafka(larger.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 4 } });
  larger.kill(3);
  const seen = async (): Promise<unknown> => (await call('/cluster', {}, own)).body;
  await expect.poll(seen, { timeout: 60_000 }).toMatchObject({
    brokers: [{ state: 'up' }, { state: 'up' }, { state: 'down' }],
    offline: { count: 0, topics: [] },
    underReplicated: { count: 4, topics: [{ name: 'orders', count: 4 }] },
  });
  await own?.close();
});

test('a page of records starts at the requested offset and respects the limit', async () => {
  await post('/topics', { name: 'many', partitions: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const producer = kafka.producer();
  await Promise.all(Array.from({ length: 300 }, (_, i) => producer.send('many', { value: `${i}` })));
  const offsets = async (query: string): Promise<number[]> => {
    const { records } = await get<RecordPage>(`/topics/many/records?${query}`);
    return records.map(({ offset }) => offset);
  };
  expect(await offsets('limit=3')).toEqual([299, 298, 297]);
  expect(await offsets('limit=3&partition=0&offset=100')).toEqual([100, 101, 102]);
  expect(await offsets('limit=3&partition=0&offset=298')).toEqual([298, 299]);
  expect(await offsets('partition=0&offset=5000')).toEqual([]);
});

test('binary values are returned as base64 and long values are truncated', async () => {
  await post('/topics', { name: 'binary', partitions: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const producer = kafka.producer();
  await producer.send('binary', { value: Buffer.from([0xff, 0, 1]) });
  await producer.send('binary', { value: `x${'é'.repeat(100_000)}` });
  const { records } = await get<RecordPage>('/topics/binary/records?partition=0&offset=0');
  expect(records[0]?.value).toEqual({ size: 3, base64: '/wAB' });
  expect(records[1]?.value).toEqual({ size: 200_001, text: `x${'é'.repeat(32_767)}` });
});

test('a resend and a replay write a record that is as large as the topic allows', async () => {
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ large: { config: { 'max.message.bytes': 10e6 } }, ordinary: {} });
  await kafka.producer({ maxRequestBytes: 10e6 }).send('large', { value: Buffer.alloc(2e6) });
  const position = { partition: 0, offset: 0 };
  expect(await post('/topics/large/resend', { source: { topic: 'large', ...position } })).toMatchObject({
    status: 201,
  });
  // The copy fits because it is compressed.
  const replayed = await post('/topics/ordinary/replay', { source: 'large', records: [position] });
  expect(replayed.body).toEqual({ count: 1 });
});

test('a download and a resend contain the complete bytes of a record', async () => {
  for (const name of ['failed', 'retried']) await post('/topics', { name, partitions: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  const value = Buffer.alloc(200_000, Buffer.from([0xff, 0, 1]));
  const headers = [
    ['a', Buffer.from([0xfe])],
    ['a', null],
  ] as const;
  await kafka.producer().send('failed', { partition: 2, value, headers });
  const source = { topic: 'failed', partition: 2, offset: 0 };
  expect(await post('/topics/failed/resend', { source })).toEqual({ status: 201, body: { partition: 2, offset: 1 } });
  await post('/topics/retried/resend', { source, partition: 1 });
  const response = await fetch(`http://127.0.0.1:${admin.port}/api/topics/retried/records/1/0/value`);
  expect(response.headers.get('content-disposition')).toBe('attachment');
  expect(value.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
  expect((await get<RecordPage>('/topics/retried/records')).records).toMatchObject([
    {
      key: null,
      headers: [
        ['a', { base64: '/g==' }],
        ['a', null],
      ],
    },
  ]);
  for (const path of ['1/0/key', '1/1/value', '9/0/value']) {
    expect(await call(`/topics/retried/records/${path}`)).toMatchObject({ status: 404 });
  }
  const internal = await post('/topics/__consumer_offsets/resend', { source });
  expect(internal.status).toBeGreaterThanOrEqual(400);
});

test('the live stream delivers new records and resumes from Last-Event-ID', async () => {
  await post('/topics', { name: 'live', partitions: 1 });
  await post('/topics/live/records', { value: 'before' });
  const first = await openLive('live');
  expect(await first.next()).toBe('event: start\nid: 0:1\ndata: {}');
  await post('/topics/live/records', { value: 'after' });
  const [id, data = ''] = (await first.next()).split('\ndata: ');
  expect([id, JSON.parse(data)]).toMatchObject(['id: 0:2', { offset: 1, value: { text: 'after' } }]);
  first.close();
  for (const value of ['red', 'green']) await post('/topics/live/records', { value });
  const second = await openLive('live?text=GREEN', '0:2');
  expect(await second.next()).toContain('id: 0:2\n');
  expect(await second.next()).toContain('"offset":3');
  second.close();
});

test('a live stream that lags far behind skips to the newest records', async () => {
  await post('/topics', { name: 'busy', partitions: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const producer = kafka.producer();
  await Promise.all(Array.from({ length: 5000 }, (_, i) => producer.send('busy', { value: `${i}` })));
  const live = await openLive('busy', '0:0');
  let text = '';
  while (!text.includes('"offset":4999')) text = await live.next();
  expect(live.seen.filter((event) => event.startsWith('event: skipped'))).toHaveLength(1);
  expect(live.seen.length).toBeLessThan(2000);
  live.close();
});

/** Opens a topic's live stream and returns a reader for its server-sent events. */
async function openLive(path: string, lastId = '') {
  const end = new AbortController();
  const address = `http://127.0.0.1:${admin.port}/api/topics/${path.replace(/\?|$/, '/live$&')}`;
  const { body } = await fetch(address, { signal: end.signal, headers: { 'last-event-id': lastId } });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  const seen: string[] = [];
  let rest = '';
  const next = async (): Promise<string> => {
    while (!rest.includes('\n\n')) rest += (await reader?.read())?.value ?? '';
    const at = rest.indexOf('\n\n');
    const event = rest.slice(0, at);
    rest = rest.slice(at + 2);
    seen.push(event);
    return event;
  };
  return { next, seen, close: () => end.abort() };
}

test('the API reports the lag of a group, resets its offsets and deletes it', async () => {
  await post('/topics', { name: 'read', partitions: 1 });
  for (const value of ['a', 'b', 'c']) await post('/topics/read/records', { value });
  await using kafka = new Kafka(cluster.bootstrap);
  const consumer = kafka.consumer({ group: 'billing', topics: ['read'] });
  for await (const { offset } of consumer) if (offset === 1) break;
  await consumer.commit();
  expect(await get<GroupSummary[]>('/groups')).toMatchObject([
    { groupId: 'billing', lag: 2, topics: [{ name: 'read' }] },
  ]);
  const group = await get<GroupView>('/groups/billing');
  const [member] = group.members;
  expect(group.offsets).toEqual([
    {
      topic: 'read',
      partition: 0,
      committed: 1,
      end: 3,
      lag: 2,
      lagMs: expect.any(Number),
      memberId: member?.memberId,
    },
  ]);
  // The time lag is the age of the first unconsumed record.
  const { records } = await get<RecordPage>('/topics/read/records?offset=1&limit=1');
  expect(Math.abs(Date.now() - (records[0]?.timestamp ?? 0) - (group.lagMs ?? 0))).toBeLessThan(60_000);
  expect(group.lagMs).toBeGreaterThan(0);
  const titles = async () => (await get<EventPage>('/events?kind=group')).events.map(({ title }) => title);
  await expect.poll(titles, { timeout: 60_000 }).toContain('Group billing rebalanced with 1 member');
  const moving = await post('/groups/billing/offsets', { to: 'earliest', dryRun: false });
  expect(moving).toMatchObject({ status: 409, body: { title: 'NON_EMPTY_GROUP' } });
  await consumer.close();
  const planned = [{ topic: 'read', partition: 0, before: 1, after: 0, end: 3 }];
  expect(await post('/groups/billing/offsets', { to: 'earliest', dryRun: true })).toEqual({
    status: 200,
    body: planned,
  });
  expect((await get<GroupView>('/groups/billing')).lag).toBe(2);
  expect(await post('/groups/billing/offsets', { to: 'earliest', dryRun: false })).toEqual({
    status: 200,
    body: planned,
  });
  expect((await get<GroupView>('/groups/billing')).lag).toBe(3);
  expect(await call('/groups/billing', { method: 'DELETE' })).toMatchObject({ status: 200 });
  expect(await call('/groups/billing')).toMatchObject({ status: 404 });
});

test('an offset reset rejects a missing or null value and ignores a duplicate topic', async () => {
  await post('/topics', { name: 'twice', partitions: 1 });
  for (const to of ['offset', 'time', 'shift']) {
    const response = await post('/groups/unsure/offsets', { topics: ['twice'], to, dryRun: true });
    expect(response).toMatchObject({ status: 400, body: { detail: expect.stringContaining(`"${to}"`) } });
  }
  for (const unsaid of [{ offset: null }, { dryRun: null }]) {
    const reset = { topics: ['twice'], to: 'offset', offset: 0, dryRun: true, ...unsaid };
    expect(await post('/groups/unsure/offsets', reset)).toMatchObject({ status: 400 });
  }
  const twice = await post('/groups/unsure/offsets', { topics: ['twice', 'twice'], to: 'latest', dryRun: true });
  expect(twice).toMatchObject({ status: 200, body: [{ topic: 'twice', partition: 0 }] });
});

test('a non-numeric broker ID is rejected with INVALID_REQUEST', async () => {
  expect(await call('/brokers/first/configs')).toMatchObject({ status: 400, body: { title: 'INVALID_REQUEST' } });
});

test('concurrent live streams beyond the limit of a principal are rejected with status 503', async () => {
  await post('/topics', { name: 'popular', partitions: 1 });
  const closing = new AbortController();
  const opened = Array.from({ length: 12 }, async () => {
    return (await fetch(`http://127.0.0.1:${admin.port}/api/topics/popular/live`, { signal: closing.signal })).status;
  });
  const statuses = await Promise.all(opened);
  closing.abort();
  expect(statuses.filter((status) => status === 503)).toHaveLength(2);
  // Closed streams no longer count toward the limit.
  const status = async (): Promise<number> => {
    return (await fetch(`http://127.0.0.1:${admin.port}/api/topics/popular/live`, { method: 'HEAD' })).status;
  };
  await expect.poll(status).toBe(200);
});

test('a record search by key or text covers all partitions', async () => {
  await post('/topics', { name: 'search', partitions: 2 });
  await using kafka = new Kafka(cluster.bootstrap);
  const producer = kafka.producer();
  const send = (i: number) => producer.send('search', { key: `k${i}`, value: i === 7 ? 'The needle' : `hay ${i}` });
  await Promise.all(Array.from({ length: 400 }, (_, i) => send(i)));
  const found = await get<RecordPage>('/topics/search/records?text=NEEDLE&limit=10');
  expect(found).toMatchObject({ records: [{ key: { text: 'k7' } }], searched: 400, isComplete: true });
  expect(await get('/topics/search/records?key=k399')).toMatchObject({ records: [{ value: { text: 'hay 399' } }] });
  const oldest = await get<RecordPage>('/topics/search/records?from=oldest&limit=400');
  const times = oldest.records.map(({ timestamp }) => timestamp);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  const since = await get<RecordPage>(`/topics/search/records?time=${(times.at(-1) ?? 0) + 1}`);
  expect(since).toMatchObject({ records: [], isComplete: true });
});

test('the API alters the configuration of a topic, adds partitions and deletes it', async () => {
  await post('/topics', { name: 'changing', partitions: 1 });
  const patch = (body: unknown) => {
    const headers = { 'content-type': 'application/json' };
    return call('/topics/changing/configs', { method: 'PATCH', headers, body: JSON.stringify(body) });
  };
  const retention = async (): Promise<ConfigView | undefined> =>
    (await get<ConfigView[]>('/topics/changing/configs')).find(({ name }) => name === 'retention.ms');
  const before = await retention();
  expect(before).toMatchObject({ source: 'default', value: '604800000', documentation: expect.stringMatching(/./) });
  expect(await patch({ 'retention.ms': '1000' })).toMatchObject({ status: 200 });
  expect(await retention()).toMatchObject({ source: 'here', value: '1000', inherited: '604800000' });
  expect(await patch({ 'retention.ms': null })).toMatchObject({ status: 200 });
  expect(await retention()).toEqual(before);
  expect(await patch({ 'retention.mss': '1' })).toMatchObject({ status: 400, body: { title: 'INVALID_CONFIG' } });
  expect(await post('/topics/changing/partitions', { count: 3 })).toMatchObject({
    status: 200,
    body: { partitions: 3 },
  });
  expect(await post('/topics/changing/partitions', { count: 2 })).toMatchObject({ status: 400 });
  expect(await call('/topics/changing', { method: 'DELETE' })).toMatchObject({ status: 200 });
  expect(await call('/topics/changing')).toMatchObject({ status: 404 });
});

test('the API describes the metadata quorum and the log directories', async () => {
  expect(await get('/quorum')).toMatchObject({ leaderId: 1, members: [{ nodeId: 1, role: 'leader', lag: 0 }] });
  expect(await get('/log-dirs')).toMatchObject([{ nodeId: 1, bytes: expect.any(Number) }]);
});

test('responses match their schemas in the OpenAPI document', async () => {
  await post('/topics', { name: 'described', partitions: 1 });
  await post('/topics/described/records', { value: 'x' });
  const { paths } = await get<{ paths: Record<string, { get: OpenApiOperation }> }>('/openapi.json');
  const ofCluster = ['/cluster', '/topics', '/quorum', '/log-dirs', '/traffic', '/groups', '/brokers/{broker}/configs'];
  const ofTopic = ['/topics/{topic}', '/topics/{topic}/configs', '/topics/{topic}/records'];
  for (const path of [...ofCluster, ...ofTopic]) {
    const schema = paths[`/api${path}`]?.get.responses['200']?.content['application/json'].schema ?? {};
    const response = await get(path.replace('{topic}', 'described').replace('{broker}', '1'));
    expect([path, Value.Errors(schema, response)]).toEqual([path, []]);
  }
});

test('error responses have an HTTP status, an error code and an explanation', async () => {
  expect(await call('/topics/none')).toMatchObject({
    status: 404,
    body: { title: 'UNKNOWN_TOPIC_OR_PARTITION', detail: expect.stringContaining('create the topic') },
  });
  expect(await post('/topics', { name: 'a b' })).toMatchObject({
    status: 400,
    body: { title: 'INVALID_TOPIC_EXCEPTION' },
  });
  expect(await post('/topics/none/records', { value: 'x' })).toMatchObject({ status: 404 });
  expect(await call('/groups/none')).toMatchObject({ status: 404, body: { title: 'GROUP_ID_NOT_FOUND' } });
  expect(await call('/topics/orders/records?where=a')).toMatchObject({
    status: 400,
    body: { title: 'INVALID_FILTER' },
  });
  expect(await call('/topics/orders/live?where=a')).toMatchObject({ status: 400, body: { title: 'INVALID_FILTER' } });
  expect(await call('/topics/orders/records?cursor=a')).toMatchObject({ status: 400 });
  expect(await call('/nothing')).toMatchObject({ status: 404, body: { title: 'NOT_FOUND' } });
});

test('cross-site requests cannot create a topic', async () => {
  const body = JSON.stringify({ name: 'stolen' });
  expect((await call('/topics', { method: 'POST', body, headers: { 'content-type': 'text/plain' } })).status).toBe(415);
  const headers = { 'content-type': 'application/json', origin: 'http://evil.example' };
  expect((await call('/topics', { method: 'POST', body, headers })).status).toBe(403);
  expect((await call('/topics/stolen')).status).toBe(404);
});

test('the console requires admin.token on a non-loopback address and checks it on every request', async () => {
  const everywhere = { ...options, listener: { host: '', port: 0 } };
  expect(await openAdmin(everywhere, cluster.bootstrap)).toBeUndefined();
  const guarded = await open('secret');
  expect((await call('/cluster', {}, guarded)).status).toBe(401);
  // The router decodes `%61` to `a`, so this URL must not bypass the token check.
  expect((await fetch(`http://127.0.0.1:${guarded.port}/%61pi/cluster`)).status).toBe(401);
  expect((await call('/cluster', { headers: { authorization: 'Bearer secret' } }, guarded)).status).toBe(200);
  await guarded.close();
});
