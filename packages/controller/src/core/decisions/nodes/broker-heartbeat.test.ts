import { must, randomUuid, SeededRandom } from '@tidelog/base';
import { DirectoryId } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../../testing/core-harness.ts';
import { brokerReconnectGraceMs } from '../../broker-sessions.ts';
import { planDirectoriesOffline } from './broker-heartbeat.ts';

describe('BrokerHeartbeat', () => {
  it('unfences a broker once it has replayed its own registration record', () => {
    const harness = new CoreHarness();
    const { brokerEpoch } = harness.register(1);
    expect(harness.heartbeat(1, { offset: brokerEpoch - 1 })).toMatchObject({ isCaughtUp: false, isFenced: true });
    expect(harness.heartbeat(1, { offset: brokerEpoch })).toMatchObject({ isCaughtUp: true, isFenced: false });
  });

  it('keeps a broker fenced if it sets wantFence', () => {
    const harness = new CoreHarness();
    harness.register(1);
    expect(harness.heartbeat(1, { fence: true })).toMatchObject({ isCaughtUp: true, isFenced: true });
  });

  it('rejects an unregistered broker and a stale broker epoch', () => {
    const harness = new CoreHarness();
    harness.register(1);
    expect(harness.heartbeat(2).errorCode).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
    expect(harness.heartbeat(1, { epoch: 999 })).toEqual({
      errorCode: ErrorCode.STALE_BROKER_EPOCH,
      isCaughtUp: false,
      isFenced: true,
      shouldShutDown: false,
    });
  });

  it('fences a broker whose session expires and elects new leaders for its partitions', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2, 3]);
    harness.createTopic('t', { assignments: [[1, 2, 3]] });
    harness.expireSessions(1);
    expect(harness.state.image.cluster.broker(1)?.fenced).toBe(true);
    expect(harness.partition('t')).toMatchObject({ isr: [2, 3], leader: 2, leaderEpoch: 1, partitionEpoch: 1 });
  });

  it('unfences a timed-out broker only after it has replayed the record that fenced it', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]] });
    const before = harness.nextOffset - 1;
    harness.expireSessions(1);
    const fencedAt = harness.nextOffset - 1;
    expect(harness.heartbeat(1, { offset: before })).toMatchObject({ isCaughtUp: false, isFenced: true });
    expect(harness.heartbeat(1, { offset: fencedAt })).toMatchObject({ isCaughtUp: true, isFenced: false });
  });

  it("after a failover, unfences a broker only once it reaches the new controller's start offset", () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    const before = harness.nextOffset - 1;
    harness.expireSessions(1);
    harness.commit();
    harness.revert();
    const beganAt = harness.nextOffset - 1;
    expect(harness.heartbeat(1, { offset: before })).toMatchObject({ isCaughtUp: false, isFenced: true });
    expect(harness.heartbeat(2, { offset: before })).toMatchObject({ isCaughtUp: false, isFenced: false });
    expect(harness.heartbeat(1, { offset: beganAt })).toMatchObject({ isCaughtUp: true, isFenced: false });
  });

  it("shortens a broker's session when it disconnects and restores it on the next heartbeat", () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.sessions.connectionLost(1, 1, harness.now);
    expect(harness.sessions.nextExpiry()).toBe(harness.now + brokerReconnectGraceMs);
    harness.heartbeat(1);
    expect(harness.sessions.nextExpiry()).toBe(harness.now + harness.settings.current['broker.session.timeout.ms']);
  });

  it('moves leadership from a cordoned directory to another ISR member without changing the ISR', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2, 3]);
    harness.createTopic('t', { assignments: [[1, 2, 3]] });
    const fillUp = (id: number, isFull = true): void => {
      const logDirs = harness.state.image.cluster.broker(id)?.logDirs ?? [];
      harness.heartbeat(id, { cordonedLogDirs: isFull ? [...logDirs] : [] });
    };
    fillUp(2);
    expect(harness.partition('t')).toMatchObject({ isr: [1, 2, 3], leader: 1 });
    fillUp(1);
    expect(harness.partition('t')).toMatchObject({ isr: [1, 2, 3], leader: 3 });
    // Leadership does not move if every ISR member is cordoned.
    fillUp(3);
    fillUp(1);
    expect(harness.partition('t')).toMatchObject({ isr: [1, 2, 3], leader: 3, leaderEpoch: 1 });
    fillUp(2, false);
    fillUp(3);
    expect(harness.partition('t').leader).toBe(2);
  });

  it('places new replicas on a cordoned broker only if there are too few other brokers', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2, 3]);
    const full = harness.state.image.cluster.broker(2)?.logDirs ?? [];
    harness.heartbeat(2, { cordonedLogDirs: [...full] });
    harness.createTopic('two', { numPartitions: 6, replicationFactor: 2 });
    harness.createTopic('three', { numPartitions: 1, replicationFactor: 3 });
    for (let partition = 0; partition < 6; partition++) {
      expect(harness.partition('two', partition).replicas).not.toContain(2);
    }
    expect(harness.partition('three')).toMatchObject({ isr: expect.arrayContaining([1, 2, 3]) });
    expect(harness.partition('three').leader).not.toBe(2);
  });

  it('lets a broker that leads no partitions shut down immediately', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    expect(harness.heartbeat(1, { shutDown: true })).toMatchObject({ shouldShutDown: true, isFenced: true });
    expect(harness.state.image.cluster.broker(1)).toMatchObject({ fenced: true, inControlledShutdown: true });
  });

  it('lets a leader shut down only after all active brokers have seen the new leaders', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]] });
    const before = harness.nextOffset - 1;
    expect(harness.heartbeat(1, { shutDown: true })).toMatchObject({ shouldShutDown: false, isFenced: false });
    expect(harness.state.image.cluster.broker(1)?.inControlledShutdown).toBe(true);
    expect(harness.partition('t')).toMatchObject({ leader: 2, isr: [2] });
    harness.heartbeat(2, { offset: before });
    expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(false);
    harness.heartbeat(2);
    expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(true);
  });

  it('removes a stopping broker from 500 ISRs per heartbeat, and approves shutdown when none is left', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: Array.from({ length: 1800 }, (_, n) => (n % 3 === 0 ? [1, 2] : [2, 1])) });
    const left = (): number => {
      const partitions = harness.state.image.topics.get('t')?.partitions.values() ?? [];
      return [...partitions].filter(({ isr }) => isr.includes(1)).length;
    };
    const seen = Array.from({ length: 5 }, () => {
      const { shouldShutDown } = harness.heartbeat(1, { shutDown: true });
      harness.heartbeat(2);
      return [left(), shouldShutDown];
    });
    expect(seen).toEqual([
      [1300, false],
      [800, false],
      [300, false],
      [0, false],
      [0, true],
    ]);
    expect(harness.state.index.leaderships(1)).toBe(0);
  });

  it('does not let a follower shut down while it is in more ISRs than one heartbeat removes', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: Array.from({ length: 501 }, () => [2, 1]) });
    expect(harness.heartbeat(1, { shutDown: true })).toMatchObject({ shouldShutDown: false, isFenced: false });
  });

  it('lets a leader shut down only after all active brokers have seen the last batch of new leaders', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: Array.from({ length: 501 }, () => [1, 2]) });
    const mayStop = (): unknown => harness.heartbeat(1, { shutDown: true }).shouldShutDown;
    mayStop();
    harness.heartbeat(2);
    expect([mayStop(), mayStop()]).toEqual([false, false]);
    harness.heartbeat(2);
    expect(mayStop()).toBe(true);
  });

  it('lets a single broker shut down and elects it again after a clean restart', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.createTopic('t', { assignments: [[1]] });
    const previousBrokerEpoch = harness.state.image.cluster.brokerEpoch(1);
    expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(false);
    expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(true);
    expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [], elr: [1], lastKnownElr: [1] });
    harness.register(1, { previousBrokerEpoch });
    harness.heartbeat(1);
    const recovered = { leader: 1, isr: [1], elr: [], lastKnownElr: [], leaderRecoveryState: 0 };
    expect(harness.partition('t')).toMatchObject(recovered);
  });

  it('elects the last known leader in RECOVERING state when it restarts after a crash', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.createTopic('t', { assignments: [[1]] });
    harness.sessions.connectionLost(1, 1, harness.now);
    harness.register(1);
    expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [], elr: [], lastKnownElr: [1] });
    harness.heartbeat(1);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1], lastKnownElr: [], leaderRecoveryState: 1 });
  });

  it('elects no leader if the only replica restarts with a different disk', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.createTopic('t', { assignments: [[1]] });
    harness.sessions.connectionLost(1, 1, harness.now);
    harness.register(1, { logDirs: [randomUuid(new SeededRandom(5))] });
    harness.heartbeat(1);
    expect(harness.partition('t').leader).toBe(-1);
  });

  it('removes replicas in a failed log directory from the ISR', () => {
    const random = new SeededRandom(3);
    const good = randomUuid(random);
    const bad = randomUuid(random);
    const harness = new CoreHarness();
    harness.bringUp([1], { logDirs: [bad] });
    harness.bringUp([2], { logDirs: [good] });
    harness.createTopic('t', { assignments: [[1, 2]] });
    harness.heartbeat(1, { offlineLogDirs: [bad] });
    expect(harness.state.image.cluster.broker(1)).toMatchObject({ fenced: false, logDirs: [] });
    expect(harness.partition('t')).toMatchObject({ leader: 2, isr: [2] });
  });

  it('finishes handling a failed log directory if a previous controller wrote only some records', () => {
    const random = new SeededRandom(3);
    const good = randomUuid(random);
    const bad = randomUuid(random);
    const harness = new CoreHarness();
    harness.bringUp([1], { logDirs: [bad] });
    harness.bringUp([2], { logDirs: [good] });
    harness.createTopic('t', {
      assignments: [
        [1, 2],
        [1, 2],
      ],
    });
    const broker = must(harness.state.image.cluster.broker(1));
    harness.apply(planDirectoriesOffline(harness.context, broker, [bad]).slice(0, 2));
    harness.heartbeat(1, { offlineLogDirs: [bad] });
    expect([0, 1].map((index) => harness.partition('t', index).leader)).toEqual([2, 2]);
  });
});

it('does not record a requested fencing as a clean shutdown, and lets the fenced broker stop', () => {
  const harness = new CoreHarness();
  harness.bringUp([1]);
  expect(harness.heartbeat(1, { fence: true })).toEqual({
    errorCode: ErrorCode.NONE,
    isCaughtUp: true,
    isFenced: true,
    shouldShutDown: false,
  });
  expect(harness.state.image.cluster.broker(1)?.inControlledShutdown).toBe(false);
  expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(true);
});

it('does not make a stopping leader wait for records after its handover', () => {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [[1, 2]] });
  harness.heartbeat(1, { shutDown: true });
  const offset = harness.nextOffset - 1;
  harness.createTopic('later', { assignments: [[2]] });
  expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(false);
  harness.heartbeat(2, { offset });
  expect(harness.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(true);
});

describe("the failure of one of a follower's directories", () => {
  const failed = 'EEEEEEEEEEEEEEEEEEEEEQ';
  const intact = 'FFFFFFFFFFFFFFFFFFFFFQ';
  const inSync = { isr: [1, 2], elr: [] };
  const eligible = { isr: [1], elr: [2] };

  function setUp(logDirs: string[], length = 1) {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.bringUp([2], { logDirs });
    const assignments = Array.from({ length }, () => [1, 2]);
    const { topicId = '' } = harness.createTopic('t', { assignments, configs: { 'min.insync.replicas': '2' } });
    return { harness, topicId };
  }

  it.each([
    ['takes a replica in it out of the ISR', failed, inSync, eligible],
    ['keeps another replica in the ISR', intact, inSync, inSync],
    ['keeps another replica in the ELR', intact, eligible, eligible],
    ['takes a FULL replica, which may have been in it, out of the ELR', DirectoryId.FULL, eligible, { elr: [] }],
  ])('%s', (_, directory, { isr, elr }, expected) => {
    const { harness, topicId } = setUp([failed, intact]);
    const directories = harness.partition('t').directories.with(1, directory);
    harness.apply([
      { type: 'partitionChange', topicId, partitionId: 0, directories, isr, eligibleLeaderReplicas: elr },
    ]);
    harness.heartbeat(2, { offlineLogDirs: [failed] });
    expect(harness.partition('t')).toMatchObject(expected);
  });

  it('unregisters the directory once, after the last batch of its replicas', () => {
    const { harness } = setUp([failed], 501);
    const batches = [1, 2, 3].map(() => {
      const { nextOffset } = harness;
      harness.heartbeat(2, { offlineLogDirs: [failed] });
      return [harness.nextOffset - nextOffset, harness.state.image.cluster.broker(2)?.logDirs];
    });
    expect(batches).toEqual([
      [500, [failed]],
      [2, []],
      [0, []],
    ]);
  });

  it('waits for a heartbeat without other records, which could change the same partitions', () => {
    const { harness } = setUp([failed]);
    harness.heartbeat(2, { offlineLogDirs: [failed], cordonedLogDirs: [DirectoryId.ALL_CORDONED, intact] });
    expect(harness.state.image.cluster.broker(2)).toMatchObject({
      logDirs: [failed],
      cordonedLogDirs: [DirectoryId.ALL_CORDONED],
    });
  });
});
