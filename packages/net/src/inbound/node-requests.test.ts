/** Tests that the requests of other nodes do not wait in the same queues as those of clients. */
import { Heartbeat } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LargeRequests, smallRequestBytes } from '../limits/large-requests.ts';
import { NetworkBudgets } from '../limits/network-budgets.ts';
import { framed, requestFrame, startListener, until, world } from '../testing/wire.ts';

const small = requestFrame(Heartbeat, 4, { groupId: 'now', generationId: 0, memberId: 'm' }, 1);
const large = framed(Buffer.concat([small.subarray(4), Buffer.alloc(smallRequestBytes)]));

/** Starts a listener, and connects a peer that a handler has recognized as a node. */
async function start(options: Parameters<typeof startListener>[0] = {}) {
  const { listener, bench, connect } = await startListener(options);
  onTestFinished(() => listener.stop({ graceMs: 0 }));
  const node = connect();
  node.send(small);
  await until(() => node.frames.length === 1);
  if (options.isForNodes !== true) bench.contexts[0]?.exemptFromQuotas();
  return { node, connect };
}

test('the large requests of followers have their own queue', async () => {
  using add = vi.spyOn(LargeRequests.prototype, 'add');
  const { node, connect } = await start();
  const client = connect();
  for (const peer of [client, node]) peer.send(large);
  await until(() => client.frames.length === 1 && node.frames.length === 2);
  expect(new Set(add.mock.contexts).size).toBe(2);
});

test.each([false, true])("a node's request bypasses clients' incomplete ones (isForNodes: %s)", async (isForNodes) => {
  const budgets = new NetworkBudgets(world);
  const { node } = await start({ budgets, isForNodes });
  using mustWait = vi.spyOn(budgets.partialFrames, 'mustWait');
  node.send(large);
  await until(() => node.frames.length === 2);
  expect(mustWait.mock.calls.length).toBe(0);
});
