import { ConfigResourceType } from '@tidelog/config';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../../testing/core-harness.ts';
import { cordonedKey } from '../../cordoned-directories.ts';
import { decideUnregisterBroker } from './unregister-broker.ts';

const twoInSync = { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } };

function unregister(harness: CoreHarness, brokerId: number): number {
  return harness.decide((context) => decideUnregisterBroker(context, { brokerId })).errorCode;
}

describe('UnregisterBroker', () => {
  it('removes the broker from every ELR, because it may return with a different disk', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', twoInSync);
    harness.expireSessions(1);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1] });
    expect(unregister(harness, 1)).toBe(ErrorCode.NONE);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [] });
  });

  it('does not elect a former ELR member that was unregistered and registered again', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', twoInSync);
    harness.expireSessions(1);
    unregister(harness, 1);
    harness.expireSessions(2);
    harness.bringUp([1]);
    expect(harness.partition('t')).toMatchObject({ isr: [], elr: [2], leader: -1 });
  });

  it("deletes the broker's cordon and ends its session", () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '1' };
    harness.apply([{ type: 'config', ...resource, name: cordonedKey, value: '*' }]);
    unregister(harness, 1);
    expect([harness.state.image.configs.broker(1).size, harness.sessions.nextExpiry()]).toEqual([0, Infinity]);
  });

  it('rejects a broker that is not registered', () => {
    expect(unregister(new CoreHarness(), 1)).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
  });
});
