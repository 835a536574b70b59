import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { IsolationMonitor, type IsolationMonitorDeps } from './isolation-monitor.ts';

const silentPeers: IsolationMonitorDeps['peers'] = {
  to: () => ({ send: () => Promise.reject(new Error('timed out')), close: () => undefined }),
};

test.each([false, true])('timeouts show isolation only to a broker that is not busy (busy: %s)', async (isBusy) => {
  const time = new VirtualTime();
  const monitor = new IsolationMonitor({
    clock: time.clock,
    peers: silentPeers,
    nodeId: 1,
    sessionTimeoutMs: 9000,
    followers: () => [2, 3],
    isBusy: () => isBusy,
    onChecked: () => undefined,
  });
  monitor.onHeartbeat({ hasSucceeded: true });
  await time.advance(9000);
  monitor.onHeartbeat({ hasSucceeded: false });
  await time.advance(1000);
  expect(monitor.isIsolated).toBe(!isBusy);
});

test('a poll does not show isolation if a heartbeat succeeds before it ends', async () => {
  const time = new VirtualTime();
  const monitor = new IsolationMonitor({
    clock: time.clock,
    peers: { to: () => ({ send: () => Promise.resolve({ brokers: [] } as never), close: () => undefined }) },
    nodeId: 1,
    sessionTimeoutMs: 9000,
    followers: () => [2, 3],
    isBusy: () => false,
    onChecked: () => undefined,
  });
  monitor.onHeartbeat({ hasSucceeded: true });
  await time.advance(9000);
  monitor.onHeartbeat({ hasSucceeded: false });
  monitor.onHeartbeat({ hasSucceeded: true });
  await time.advance(1000);
  expect(monitor.isIsolated).toBe(false);
});
