/** Tests that the queue APIs charge the quotas and the request budget, which the network layer then enforces. */
import { Chunks } from '@tidelog/base';
import { AddJobs, buildBatch, ErrorCode, FetchJobs, ListJobs } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { queue, QueueBroker } from './testing/queue-broker.ts';
import { jobOf, lockMs } from './testing/scenario.ts';

const records = Chunks.of(buildBatch({ records: [{ ...jobOf('a'), value: Buffer.alloc(10_000) }] }));

async function startWithQuota(key: string): Promise<QueueBroker> {
  const leader = await QueueBroker.start();
  const entity = [{ entityType: 'client-id', entityName: 'test' }];
  leader.broker.standalone.commit({ type: 'clientQuota', entity, key, value: 10, remove: false });
  return leader;
}

test('AddJobs counts toward producer_byte_rate and queued.max.request.bytes', async () => {
  const { request, add } = await startWithQuota('producer_byte_rate');
  const context = { throttle: vi.fn(), chargeWrite: vi.fn() };
  await request(AddJobs, { queue, requestId: 1, records }, context);
  expect(context.throttle.mock.lastCall?.[0]).toBeGreaterThan(0);
  expect(context.chargeWrite).toHaveBeenCalled();
  expect(await add(2, ['b'])).toMatchObject({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
});

test("a worker's jobs count toward consumer_byte_rate and the budget of responses", async () => {
  const { request } = await startWithQuota('consumer_byte_rate');
  await request(AddJobs, { queue, requestId: 1, records });
  const reserveResponse = vi.fn((bytes: number) => bytes);
  const worker = { queue, workerId: 'first', lockMs, maxJobs: 1, nextToken: 0, held: [], outcomes: [] };
  await request(FetchJobs, worker, { reserveResponse });
  expect(Math.max(...reserveResponse.mock.calls.flat())).toBeGreaterThan(10_000);
  expect(await request(ListJobs, { queue })).toMatchObject({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
});
