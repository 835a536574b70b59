import { randomUuid, SeededRandom } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness, type BrokerOptions } from '../../testing/core-harness.ts';

const random = new SeededRandom(7);
const directory = randomUuid(random);
const reserved = 'AAAAAAAAAAAAAAAAAAAABQ';

describe('BrokerRegistration', () => {
  it('registers a new incarnation as fenced, with its record offset as the broker epoch', () => {
    const harness = new CoreHarness();
    const offset = harness.nextOffset;
    expect(harness.register(1)).toMatchObject({ errorCode: ErrorCode.NONE, brokerEpoch: offset });
    expect(harness.state.image.cluster.broker(1)).toMatchObject({ fenced: true, epoch: offset });
  });

  it('keeps the broker epoch and state if the same incarnation registers again', () => {
    const harness = new CoreHarness();
    const options = { incarnationId: randomUuid(random), logDirs: [directory] };
    const { brokerEpoch } = harness.register(1, options);
    harness.heartbeat(1);
    expect(harness.register(1, options).brokerEpoch).toBe(brokerEpoch);
    expect(harness.state.image.cluster.broker(1)?.fenced).toBe(false);
  });

  const rejections: [string, BrokerOptions, ErrorCode][] = [
    ['a different cluster ID', { clusterId: 'other' }, ErrorCode.INCONSISTENT_CLUSTER_ID],
    ['an empty log directory list', { logDirs: [] }, ErrorCode.INVALID_REGISTRATION],
    ['a duplicate directory ID', { logDirs: [directory, directory] }, ErrorCode.INVALID_REGISTRATION],
    ['a reserved directory ID', { logDirs: [reserved] }, ErrorCode.INVALID_REGISTRATION],
    ['a missing metadata.version range', { features: [] }, ErrorCode.UNSUPPORTED_VERSION],
    [
      'a broker that does not support a finalized feature level',
      { features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 29 }] },
      ErrorCode.UNSUPPORTED_VERSION,
    ],
  ];
  it.each(rejections)('rejects %s', (_case, options, errorCode) => {
    const harness = new CoreHarness();
    expect(harness.register(1, options)).toMatchObject({ errorCode, brokerEpoch: -1 });
    expect(harness.state.image.cluster.broker(1)).toBeUndefined();
  });

  it('rejects a directory ID that another broker has registered', () => {
    const harness = new CoreHarness();
    harness.register(1, { logDirs: [directory] });
    expect(harness.register(2, { logDirs: [directory] }).errorCode).toBe(ErrorCode.INVALID_REGISTRATION);
  });

  it("rejects a second process with the same broker ID until the first one's session expires", () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    expect(harness.register(1).errorCode).toBe(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
    harness.expireSessions(1);
    expect(harness.register(1).errorCode).toBe(ErrorCode.NONE);
  });

  it('accepts a restarted broker immediately if its previous connection has closed', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.sessions.connectionLost(1, 1, harness.now);
    expect(harness.register(1).errorCode).toBe(ErrorCode.NONE);
  });

  it('removes a broker from the ISR and the ELR after an unclean shutdown', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
    harness.sessions.connectionLost(1, 1, harness.now);
    harness.register(1, { previousBrokerEpoch: -1 });
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [], leader: 2 });
  });

  it('keeps a broker in the ELR after a clean shutdown', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
    const previousBrokerEpoch = harness.state.image.cluster.brokerEpoch(1);
    harness.sessions.connectionLost(1, 1, harness.now);
    harness.register(1, { previousBrokerEpoch });
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
  });

  it('removes a previously unregistered broker from the ELR even if it reports a clean shutdown', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
    harness.expireSessions(1);
    const previousBrokerEpoch = harness.state.image.cluster.brokerEpoch(1);
    harness.apply([{ type: 'unregisterBroker', brokerId: 1, brokerEpoch: previousBrokerEpoch }]);
    expect(harness.partition('t')).toMatchObject({ elr: [1] });
    harness.register(1, { previousBrokerEpoch });
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [] });
  });
});
