import { silentLogger } from '@tidelog/base';
import { AwaitJobs, ErrorCode, FetchJobs, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Kafka, routeTo, type RequestEvent } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();

/** Starts idle workers on five queues, and records the client's AwaitJobs and FetchJobs requests. */
async function start(prefix: string) {
  const sent: RequestOf<typeof AwaitJobs>[] = [];
  const reported: string[] = [];
  const fetched: string[] = [];
  const onSent = ({ api, request }: RequestEvent): void => {
    if (api === AwaitJobs) sent.push(request as RequestOf<typeof AwaitJobs>);
    if (api === FetchJobs) fetched.push((request as RequestOf<typeof FetchJobs>).queue);
  };
  const onCompleted = ({ api, response }: RequestEvent): void => {
    if (api !== AwaitJobs || response === undefined) return;
    const { queues } = response as ResponseOf<typeof AwaitJobs>;
    reported.push(...queues.map(({ queue }) => queue));
  };
  const requestListener = { onSent, onCompleted };
  const kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, requestListener });
  const names = [0, 1, 2, 3, 4].map((index) => `${prefix}-${index}`);
  const workers = names.map((name) => kafka.queue(name).work(() => undefined));
  const named = (): string[] => sent.flatMap(({ queues }) => queues);
  await expect.poll(() => new Set(named()).size).toBe(names.length);
  return { kafka, names, workers, sent, named, reported, fetched, [Symbol.asyncDispose]: () => kafka.close() };
}

test('the requests after a job name only its queue, and the other queues stay watched', async () => {
  await using client = await start('changes');
  for (const name of client.names) {
    client.sent.length = 0;
    await shared.kafka.queue(name).add('job');
    await expect.poll(client.named).toContain(name);
    expect(client.named().length).toBeLessThan(client.names.length);
  }
});

test('a new connection starts with all queues', async () => {
  await using client = await start('reconnected');
  client.sent.length = 0;
  client.kafka.cluster.closeConnections('queue await');
  await expect.poll(() => new Set(client.named())).toEqual(new Set(client.names));
  expect(client.sent[0]?.sessionEpoch).toBe(0);
});

test('a client whose session the broker has dropped sends all queues again', async () => {
  await using client = await start('dropped');
  client.sent.length = 0;
  // The broker drops a session with too many queues.
  const reset = { queues: Array.from({ length: 5001 }, () => 'dropped-new'), maxWaitMs: 0, sessionEpoch: 0 };
  await client.kafka.cluster.request(routeTo.broker(1), AwaitJobs, reset, { purpose: 'queue await' });
  await client.kafka
    .queue('dropped-new')
    .work(() => undefined)
    .ready();
  await expect.poll(() => new Set(client.named())).toEqual(new Set([...client.names, 'dropped-new']));
});

test('a client restarts its session after INVALID_FETCH_SESSION_EPOCH without waking its workers', async () => {
  await using client = await start('epoch');
  client.sent.length = client.fetched.length = 0;
  // This test creates no further queue, because a metadata update also restarts the session.
  const reset = { queues: Array.from({ length: 5001 }, () => 'epoch-0'), maxWaitMs: 0, sessionEpoch: 0 };
  await client.kafka.cluster.request(routeTo.broker(1), AwaitJobs, reset, { purpose: 'queue await' });
  await expect.poll(() => new Set(client.named())).toEqual(new Set(client.names));
  expect(client.fetched).toEqual([]);
});

test('the broker stops watching the queue of a closed worker', async () => {
  await using client = await start('closed');
  await client.workers[0]?.close();
  await shared.kafka.queue('closed-1').add('job');
  await expect.poll(() => client.sent.flatMap(({ forgotten }) => forgotten)).toContain('closed-0');
  await expect.poll(() => client.named().filter((name) => name === 'closed-1').length).toBeGreaterThan(1);
  for (const name of ['closed-0', 'closed-2']) await shared.kafka.queue(name).add('job');
  await expect.poll(() => client.reported).toContain('closed-2');
  expect(client.reported).not.toContain('closed-0');
});

test('a job that arrives between two requests is reported once, by the next request', async () => {
  const { kafka } = shared;
  await kafka.queue('between').setUp();
  const poll = (sessionEpoch: number, queues: string[] = []) =>
    kafka.cluster.requestOnce(routeTo.broker(1), AwaitJobs, { queues, maxWaitMs: 0, sessionEpoch });
  await poll(0, ['between']);
  await kafka.queue('between').add('job');
  expect(await poll(1)).toMatchObject({ queues: [{ queue: 'between' }] });
  expect(await poll(2)).toMatchObject({ errorCode: ErrorCode.NONE, queues: [] });
  expect(await poll(2)).toMatchObject({ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH });
});
