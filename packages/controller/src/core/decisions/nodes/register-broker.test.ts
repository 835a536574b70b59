import { randomUuid, SeededRandom } from '@tidelog/base';
import { DirectoryId, imageToRecords, initialRemotePointer } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness, type BrokerOptions } from '../../../testing/core-harness.ts';
import { planRecovery } from '../../recovery-plan.ts';
import { planRestore } from '../../restore-plan.ts';
import { decideRegisterBroker, isRolledBack } from './register-broker.ts';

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

  it('records the clean shutdown of a process that stopped before it received its epoch', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    const previousBrokerEpoch = harness.state.image.cluster.brokerEpoch(1);
    harness.heartbeat(1, { shutDown: true });
    harness.register(1, { previousBrokerEpoch });
    expect(harness.state.image.cluster.broker(1)?.inControlledShutdown).toBe(false);
    harness.sessions.connectionLost(1, 1, harness.now);
    harness.register(1, { previousBrokerEpoch });
    expect(harness.state.image.cluster.broker(1)?.inControlledShutdown).toBe(true);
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

describe.each(['previousBrokerEpoch', 'syncedBrokerEpoch'])('an interrupted start with %s', (field) => {
  /** Broker 1 has served in `servedEpoch`. Its next process has registered, and is still fenced. */
  function interrupted() {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
    const restart = (savedEpoch: number, options: BrokerOptions = {}): number => {
      harness.sessions.connectionLost(1, 1, harness.now);
      const { errorCode, brokerEpoch } = harness.register(1, { [field]: savedEpoch, ...options });
      expect(errorCode).toBe(ErrorCode.NONE);
      return brokerEpoch;
    };
    const servedEpoch = harness.state.image.cluster.brokerEpoch(1);
    const incarnationId = randomUuid(random);
    const newEpoch = restart(servedEpoch, { incarnationId });
    const isEligibleWith = (savedEpoch: number): boolean => {
      restart(savedEpoch);
      return harness.partition('t').elr.includes(1);
    };
    return { harness, servedEpoch, newEpoch, isEligibleWith, retry: () => restart(servedEpoch, { incarnationId }) };
  }

  it('keeps the broker eligible with any epoch since it last served', () => {
    const { servedEpoch, newEpoch, isEligibleWith, retry } = interrupted();
    retry();
    expect([servedEpoch, newEpoch, servedEpoch].map(isEligibleWith)).toEqual([true, true, true]);
  });

  it('counts an older snapshot as a possible loss', () => {
    const { servedEpoch, isEligibleWith } = interrupted();
    expect(isEligibleWith(servedEpoch - 1)).toBe(false);
  });

  it('counts a crash without fsync as a possible loss, and inherits nothing afterward', () => {
    const { harness, isEligibleWith } = interrupted();
    expect(isEligibleWith(-1)).toBe(false);
    expect(harness.state.image.cluster.broker(1)?.inheritedEpoch).toBeUndefined();
  });

  it('rejects the old epoch after an unfencing, even if the broker is fenced again and a retry arrives', () => {
    const { harness, servedEpoch, isEligibleWith, retry } = interrupted();
    harness.heartbeat(1);
    harness.heartbeat(1, { fence: true });
    retry();
    expect(isEligibleWith(servedEpoch)).toBe(false);
  });

  it.each([true, false])('rejects the old epoch after a quorum recovery with isRestored=%s', (isRestored) => {
    const { harness, servedEpoch, isEligibleWith } = interrupted();
    harness.apply(planRecovery(harness.state.image, { nodeId: 1, lostBrokers: [], isRestored }, 0).records);
    expect(harness.partition('t').elr).toEqual([1]);
    expect(isEligibleWith(servedEpoch)).toBe(false);
  });

  it('inherits no epoch in a restored cluster', () => {
    const { records } = planRestore(interrupted().harness.state.image, {
      brokers: [1, 2],
      features: [],
      leaderEpoch: 1000,
      nextProducerId: 1000,
      recreatedTopics: [],
      pointerOf: () => initialRemotePointer,
      extraRecords: [],
      random,
    });
    const registrations = records.filter((record) => record.type === 'registerBroker');
    expect(registrations.map(({ inheritedEpoch }) => inheritedEpoch)).toEqual([undefined, undefined]);
  });

  it('keeps the inherited epoch in a metadata snapshot', () => {
    const { harness, servedEpoch, isEligibleWith } = interrupted();
    harness.apply([...imageToRecords(harness.state.image)].filter(({ type }) => type === 'registerBroker'));
    expect(isEligibleWith(servedEpoch)).toBe(true);
  });

  it('accepts only the newest epoch if the inherited one was dropped, as by a restore', () => {
    const { harness, servedEpoch, newEpoch, isEligibleWith } = interrupted();
    for (const record of imageToRecords(harness.state.image)) {
      if (record.type !== 'registerBroker') continue;
      const { inheritedEpoch: _, ...known } = record;
      harness.apply([known]);
    }
    expect([newEpoch, servedEpoch].map(isEligibleWith)).toEqual([true, false]);
  });
});

it('registers a restarted broker only in the batch that removes it from its last ISR', () => {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('many', { numPartitions: 501, replicationFactor: 2 });
  harness.sessions.connectionLost(1, 1, harness.now);
  const request = harness.registrationOf(1);
  const first = decideRegisterBroker(harness.context, request, 1);
  expect(first).toMatchObject({ unfinished: true, triggers: ['electMissingLeaders'], response: { brokerEpoch: -1 } });
  expect(first.records.every(({ type }) => type === 'partitionChange')).toBe(true);
  // The former process must be fenced, or it could be elected between the batches.
  expect(harness.sessions.expired(harness.now)).toEqual([1]);
  harness.apply(first.records);
  expect(decideRegisterBroker(harness.context, request, 1)).toMatchObject({
    records: [{ isr: [2] }, { type: 'registerBroker', brokerEpoch: harness.nextOffset + 1 }],
    divisible: true,
  });
});

it.each([
  ['a new broker', 2, null, [2]],
  ['a broker in another rack', 1, 'east', [1]],
  ['a restarted broker', 1, null, []],
])('%s (ID %i, rack %s) leaves %j waiting for a share of the replicas', (_, brokerId, rack, joiningBrokers) => {
  const harness = new CoreHarness();
  harness.bringUp([1]);
  harness.createTopic('t');
  harness.expireSessions(1);
  harness.register(brokerId, { rack });
  expect(harness.state.image.balancer.joiningBrokers).toEqual(joiningBrokers);
});

it('takes only a new process with the clean shutdown of an earlier epoch for a rolled back disk', () => {
  const harness = new CoreHarness();
  const incarnationId = randomUuid(random);
  const { brokerEpoch } = harness.register(1, { incarnationId });
  const check = (id: number, options: BrokerOptions) =>
    isRolledBack(harness.context, harness.registrationOf(id, options));
  expect([-1, 0, brokerEpoch].map((previousBrokerEpoch) => check(1, { previousBrokerEpoch }))).toEqual([
    false,
    true,
    false,
  ]);
  expect(check(1, { incarnationId, previousBrokerEpoch: 0 })).toBe(false);
  expect(check(2, { previousBrokerEpoch: 0 })).toBe(false);
});

const secondDirectory = randomUuid(random);
const newDirectory = randomUuid(random);

it.each([
  ['the same directories', [directory, secondDirectory], [1]],
  ['an added directory', [newDirectory, directory, secondDirectory], [1]],
  ['a missing directory', [directory], []],
  ['a replaced directory', [directory, newDirectory], []],
])('a FULL replica stays in the ELR only if its broker returns with every directory: %s', (_, logDirs, elr) => {
  const harness = new CoreHarness();
  harness.bringUp([1], { logDirs: [directory, secondDirectory] });
  harness.bringUp([2]);
  const { topicId = '' } = harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
  harness.expireSessions(1);
  const directories = harness.partition('t').directories.with(0, DirectoryId.FULL);
  harness.apply([{ type: 'partitionChange', topicId, partitionId: 0, directories }]);
  harness.register(1, { logDirs, previousBrokerEpoch: harness.state.image.cluster.brokerEpoch(1) });
  expect(harness.partition('t').elr).toEqual(elr);
});
