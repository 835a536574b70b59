/** Tests the broker's side of `RemoteTier`. @tidelog/tiering tests the implementation. */
import { must } from '@tidelog/base';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test, vi } from 'vitest';
import { Broker } from '../broker.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';
import type { RemoteTier } from './remote-tier.ts';

async function setUp() {
  const tier = {
    onAssigned: vi.fn<RemoteTier['onAssigned']>(() => true),
    restartAtRemoteEnd: vi.fn<RemoteTier['restartAtRemoteEnd']>(),
    runRetention: vi.fn<RemoteTier['runRetention']>(),
    onReadFailed: vi.fn<RemoteTier['onReadFailed']>(),
    inspect: vi.fn<RemoteTier['inspect']>(),
    start: vi.fn<RemoteTier['start']>(),
    close: vi.fn<RemoteTier['close']>(),
  };
  const virtual = await VirtualBroker.start(undefined, (options) => {
    const broker = new Broker(options);
    broker.replicas.setRemoteTier(tier);
    return broker;
  });
  return { tier, virtual, replica: await virtual.createTopic('t') };
}

test('an elected replica leads only once the tier allows it', async () => {
  const { tier, virtual, replica } = await setUp();
  tier.onAssigned.mockReturnValue(false);
  await virtual.elect(replica, 1, [1]);
  expect(replica.role).not.toBe('leader');
  tier.onAssigned.mockReturnValue(true);
  virtual.broker.replicas.reapplyMetadata(replica);
  await virtual.settle();
  expect(replica.role).toBe('leader');
});

test('the log has its new pointer when the tier is notified, and the tier learns whether it has moved', async () => {
  const { tier, virtual, replica } = await setUp();
  const seen: unknown[] = [];
  tier.onAssigned.mockImplementation(
    ({ log }, _, { hasMoved }) => seen.push([log?.tier.remote?.manifest, hasMoved]) > 0,
  );
  const { topicId } = replica;
  virtual.standalone.commit({ type: 'remotePointer', topicId, partitionId: 0, ...initialRemotePointer, manifest: 'm' });
  await virtual.settle();
  await virtual.elect(replica, 1, [1]);
  expect(seen).toEqual([
    ['m', true],
    ['m', false],
  ]);
});

test('the total retention waits for the groups in retention.waits.for.groups', async () => {
  const { tier, virtual, replica } = await setUp();
  const name = 'retention.waits.for.groups';
  virtual.standalone.commit({ type: 'config', resourceType: 2, resourceName: 't', name, value: 'billing' });
  await virtual.time.runUntil(virtual.broker.cleanLogs());
  const [holdOf] = must(tier.runRetention.mock.lastCall);
  expect(holdOf(must(replica.log))).toMatchObject({ readUpTo: 0 });
});

test('the tier starts and stops with the broker', async () => {
  const { tier, virtual } = await setUp();
  expect([tier.start.mock.calls.length, tier.close.mock.calls.length]).toEqual([1, 0]);
  await virtual.time.runUntil(virtual.standalone.stop());
  expect(tier.close).toHaveBeenCalled();
});
