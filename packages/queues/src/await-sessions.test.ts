import { Broker } from '@tidelog/broker';
import { ShareBroker, until } from '@tidelog/broker/testing';
import { must } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { expect, onTestFinished, test } from 'vitest';
import { addQueues } from './add-queues.ts';
import { AwaitSessions } from './await-sessions.ts';
import type { QueueRequestDeps } from './queue-request.ts';

/** Starts a broker with the empty queues `a` and `b`, whose sessions can keep three queues in total. */
async function start() {
  let deps: QueueRequestDeps | undefined;
  const broker = await ShareBroker.start(undefined, (options) => {
    const created = new Broker(options);
    deps = { ...options, replicas: created.replicas, shares: created.shares, queues: addQueues(created, options) };
    return created;
  });
  onTestFinished(() => broker.stop());
  const configs = { 'job.queue.enable': true, 'cleanup.policy': 'compact' };
  for (const name of ['a', 'b']) await broker.createTopic(name, { configs });
  await until(() => deps?.queues.stats().length === 2, 'the queues to load');
  const sessions = new AwaitSessions(must(deps), 3);
  const disconnect = new Map<number, () => void>();
  const poll = (connectionId: number, sessionEpoch: number, queues: string[] = []) => {
    const context: Partial<RequestContext> = {
      connectionId,
      // This ends the wait immediately.
      onClose: (callback) => callback(),
      onDisconnect: (callback) => void disconnect.set(connectionId, callback),
    };
    return sessions.handle({ queues, forgotten: [], sessionEpoch, maxWaitMs: 1000 }, context as RequestContext);
  };
  return { poll, disconnect };
}

test("a session ends with its request while the broker's sessions have too many queues", async () => {
  const { poll, disconnect } = await start();
  await poll(1, 0, ['a', 'b']);
  await poll(2, 0, ['a', 'b']);
  await expect(poll(2, 1)).rejects.toThrow('INVALID_FETCH_SESSION_EPOCH');
  await poll(1, 1);
  disconnect.get(1)?.();
  await poll(2, 0, ['a', 'b']);
  expect(await poll(2, 1)).toEqual({ queues: [] });
});

test('the limit on the queues of a session counts those of earlier requests', async () => {
  const { poll } = await start();
  await poll(1, 0, ['a', 'b']);
  const names = Array.from({ length: 4999 }, (_, index) => `${index}`);
  await expect(poll(1, 1, names)).rejects.toThrow('the number of queues is 5001');
});
