/** A request whose call has ended must not be sent later, because it could undo the caller's next request. */
import { world } from '@tidelog/net/testing';
import { AlterQueue, FindCoordinator, InitProducerId, Metadata, type Api } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { Kafka, type RequestEvent } from '../index.ts';
import { ScriptedBroker, settle } from '../testing/scripted-broker.ts';
import type { Cluster } from './cluster.ts';
import { routeTo, type RequestTarget } from './target.ts';

const timeoutMs = 200;

/** Withholds the next lookup until the call has failed. Resolves once the client has had time to send its request. */
async function failDuring(broker: ScriptedBroker, lookup: Api, call: () => Promise<unknown>): Promise<void> {
  const failed = Promise.withResolvers<void>();
  const released = broker.delayNext(lookup, () => failed.promise);
  await expect(call()).rejects.toThrow();
  failed.resolve();
  await released;
  await settle();
}

describe.each<[string, RequestTarget, Api]>([
  ['a group coordinator', routeTo.groupCoordinator('billing'), FindCoordinator],
  ['a transaction coordinator', routeTo.transactionCoordinator('invoicer'), FindCoordinator],
  ['a leader', routeTo.leader('orders', 0), Metadata],
  ['a broker', routeTo.broker(1), Metadata],
])('a request to %s', (_, target, lookup) => {
  const body = (transactionalId: string) => ({ transactionalId, transactionTimeoutMs: 1 });
  const abandoned = body('abandoned');
  const abort = (cluster: Cluster): Promise<unknown> => {
    const controller = new AbortController();
    const sent = cluster.request(target, InitProducerId, abandoned, { signal: controller.signal, purpose: 'new' });
    controller.abort();
    return sent;
  };
  const expectOnlyNext = async (broker: ScriptedBroker): Promise<void> => {
    await broker.kafka.cluster.request(target, InitProducerId, body('next'), { purpose: 'new' });
    await settle();
    expect(broker.requestsOf(InitProducerId)).toMatchObject([body('next')]);
  };

  test.each<[string, (cluster: Cluster) => Promise<unknown>]>([
    ['its call times out', (cluster) => cluster.request(target, InitProducerId, abandoned, { timeoutMs })],
    [
      'it times out',
      (cluster) => cluster.requestOnce(target, InitProducerId, abandoned, { totalTimeoutMs: timeoutMs }),
    ],
    ['its call is aborted', abort],
  ])('is not sent if %s during the lookup', async (_name, call) => {
    const broker = await ScriptedBroker.start();
    await failDuring(broker, lookup, () => call(broker.kafka.cluster));
    await expectOnlyNext(broker);
  });

  test('is not sent if its call is aborted while the client connects', async () => {
    const broker = await ScriptedBroker.start();
    await broker.kafka.cluster.request(target, Metadata, { topics: [] });
    await expect(abort(broker.kafka.cluster)).rejects.toThrow();
    await expectOnlyNext(broker);
  });
});

test('a request to any broker is reported as canceled if its call is aborted while the client connects', async () => {
  const broker = await ScriptedBroker.start();
  const completed = Promise.withResolvers<RequestEvent>();
  await using kafka = new Kafka({
    brokers: broker.address,
    world,
    requestListener: { onCompleted: completed.resolve },
  });
  const controller = new AbortController();
  const sent = kafka.cluster.request(routeTo.anyBroker, Metadata, { topics: [] }, { signal: controller.signal });
  controller.abort();
  await expect(sent).rejects.toThrow();
  expect(await completed.promise).toMatchObject({ isCanceled: true });
  expect(broker.requestsOf(Metadata)).toEqual([]);
});

test("a queue's request is not sent if its call times out during the lookup", async () => {
  const broker = await ScriptedBroker.start({
    handlers: (scripted) => [scripted.serve(AlterQueue, 0, (_, errorCode) => ({ errorCode }))],
  });
  const queue = broker.kafka.queue('jobs');
  await failDuring(broker, Metadata, () => queue.cancel('abandoned', { timeoutMs }));
  await queue.cancel('next');
  expect(broker.requestsOf(AlterQueue)).toHaveLength(1);
});
