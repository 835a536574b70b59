import { newPartition } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, Fetch, Produce } from '@tidelog/protocol';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { StandaloneBroker } from '../testing/standalone-broker.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const value = 'x'.repeat(1000);
let standalone: StandaloneBroker;
/** The throttle times that were applied, in request order. */
let waits: number[];
const as = (clientId: string): Partial<RequestContext> => ({ clientId, throttle: (ms) => void waits.push(ms) });

function quota(clientId: string | null, key: string, bound: number): void {
  const entity = [{ entityType: 'client-id', entityName: clientId }];
  standalone.commit({ type: 'clientQuota', entity, key, value: bound, remove: false });
}

beforeAll(async () => {
  standalone = await StandaloneBroker.start();
  const partition = newPartition({ topicId, partitionId: 0, replicas: [1, 2], isr: [1] });
  standalone.commit({ type: 'topic', name: 'events', topicId }, partition);
  await until(() => standalone.broker.replicas.get('events', 0)?.role === 'leader', 'the leader');
});
afterAll(() => standalone.stop());
beforeEach(() => void (waits = []));

async function produce(clientId: string, acks = -1): Promise<void> {
  const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf([value]) }] }];
  await standalone.request(Produce, { acks, timeoutMs: 5000, topicData }, as(clientId));
}

async function fetch(clientId: string, replicaId = -1): Promise<number> {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }];
  const topics = [{ topicId, partitions }];
  const replicaState = { replicaId, replicaEpoch: -1 };
  const request = { maxWaitMs: 10_000, minBytes: 5000, replicaState, topics, forgottenTopicsData: [] };
  const { responses } = await standalone.request(Fetch, request, as(clientId));
  const records = responses[0]?.partitions[0]?.records;
  return records === undefined || records === null ? 0 : valuesIn(records).length;
}

test('a producer above its byte rate quota is throttled, but its records are still appended', async () => {
  quota('writer', 'producer_byte_rate', 5000);
  const startedAt = performance.now();
  for (const clientId of ['writer', 'writer', 'other']) await produce(clientId);
  expect(waits).toEqual([expect.closeTo(200, -2), expect.any(Number), 0]);
  // Two requests cost over 400 ms of quota, of which the elapsed time has paid a part.
  expect(waits[1]).toBeGreaterThan(400 - (performance.now() - startedAt));
  expect(standalone.broker.replicas.get('events', 0)?.logEndOffset).toBe(3);
});

test('a consumer with a quota gets small responses and is throttled, but a follower is not', async () => {
  for (let n = 0; n < 9; n++) await produce('other');
  waits = [];
  quota('reader', 'consumer_byte_rate', 8000);
  expect(await fetch('other')).toBeGreaterThan(9);
  expect(await fetch('reader')).toBe(1);
  for (let n = 0; n < 3; n++) await fetch('reader');
  expect(waits[0]).toBe(0);
  expect(waits.slice(1).every((ms) => ms > 100)).toBe(true);
  const before = waits.length;
  expect(await fetch('reader', 2)).toBeGreaterThan(9);
  expect(waits.slice(before).every((ms) => ms === 0)).toBe(true);
});

test('a consumer that ignores its throttle time gets empty responses and keeps its session', async () => {
  quota('reconnecting', 'consumer_byte_rate', 1);
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }] }];
  const request = { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [] };
  const inSession = (sessionId: number, sessionEpoch: number) =>
    standalone.request(Fetch, { ...request, sessionId, sessionEpoch }, as('reconnecting'));
  const { sessionId, responses } = await inSession(0, 0);
  expect(responses).toHaveLength(1);
  const empty = { errorCode: ErrorCode.NONE, responses: [] };
  for (const epoch of [1, 2]) expect(await inSession(sessionId, epoch)).toMatchObject({ ...empty, sessionId });
  expect(await inSession(0, 0)).toMatchObject({ ...empty, sessionId: 0 });
  expect(await fetch('reconnecting')).toBe(0);
  expect(waits.every((ms) => ms > 100_000)).toBe(true);
  expect(await fetch('reconnecting', 2)).toBeGreaterThan(0);
  quota('reconnecting', 'consumer_byte_rate', 1e9);
  expect((await inSession(sessionId, 3)).responses).toHaveLength(1);
});

test('a producer that ignores its throttle time waits until its quota admits the request', async () => {
  const endOffset = (): number => standalone.broker.replicas.get('events', 0)?.logEndOffset ?? -1;
  quota('reconnecting', 'producer_byte_rate', 1);
  await produce('reconnecting');
  const before = endOffset();
  const waiting = produce('reconnecting');
  await produce('other');
  expect(endOffset()).toBe(before + 1);
  quota('reconnecting', 'producer_byte_rate', 1e9);
  await waiting;
  expect(endOffset()).toBe(before + 2);
});

test('a request stops waiting for its quota as soon as its connection closes', async () => {
  quota('departed', 'producer_byte_rate', 1);
  await produce('departed');
  const { deadlines } = standalone.broker.replicas;
  // The periodic check never runs, so only the close can end the wait.
  const never = deadlines.after(Infinity, () => undefined);
  const after = vi.spyOn(deadlines, 'after').mockReturnValue(never);
  onTestFinished(() => after.mockRestore());
  const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf([value]) }] }];
  const context = { ...as('departed'), closed: true, onClose: (callback: () => void) => callback() };
  const { responses } = await standalone.request(Produce, { acks: 1, timeoutMs: 5000, topicData }, context);
  expect(responses).toEqual([]);
});
