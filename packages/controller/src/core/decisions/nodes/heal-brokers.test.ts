import type { TestSettings } from '@tidelog/config/testing';
import { must } from '@tidelog/base';
import { Demotion } from '@tidelog/metadata';
import { describe, expect, it } from 'vitest';
import { CoreHarness, type BrokerOptions } from '../../../testing/core-harness.ts';
import { isOwnBrokerUnhealed } from '../../broker-faults.ts';
import { decideBalancePreferredLeaders } from '../../periodic-decisions.ts';
import { decideFenceStaleBroker, isControllerIsolated } from './fence-stale-brokers.ts';
import { decideHealBrokers } from './heal-brokers.ts';

type Heartbeat = NonNullable<Parameters<CoreHarness['heartbeat']>[1]>;
type Report = NonNullable<Heartbeat['progress']>;
/** The heartbeats that differ from those of a healthy broker, by broker ID. `silent` sends none. */
type Heartbeats = Readonly<Record<number, Heartbeat | 'silent'>>;

const reporting = (progress: Report): Heartbeat => ({ progress });
const unreachable = (id: number, more: Report = {}): Heartbeat =>
  reporting({ unresponsiveLeaders: [id], slowBrokers: [id], ...more });
const stalledDisk = (id: number): Heartbeat => reporting({ diskStalled: true, slowBrokers: [id] });
const recovered = (id: number): Heartbeat => reporting({ recoveredBrokers: [id] });
const firstUnreachable = { 2: unreachable(1), 3: unreachable(1) };
const firstRecovered = { 2: recovered(1), 3: recovered(1) };

/** Three brokers by default. Broker n is the preferred leader of partition n - 1 of the topic `t`. */
class Cluster extends CoreHarness {
  readonly notices: string[] = [];
  readonly ids: readonly number[];

  constructor(settings: TestSettings = {}, brokers: readonly BrokerOptions[] = [{}, {}, {}]) {
    super({ settings });
    this.ids = brokers.map((_, index) => index + 1);
    for (const id of this.ids) this.bringUp([id], brokers[id - 1]);
    const assignments = this.ids.map((id) => [id, (id % brokers.length) + 1, ((id + 1) % brokers.length) + 1]);
    this.createTopic('t', { assignments, configs: { 'min.insync.replicas': '2' } });
  }

  get demotions(): Demotion[] {
    return [1, 2, 3].map((id) => must(this.state.image.cluster.broker(id)).demotion);
  }

  get demoted(): number[] {
    return this.ids.filter((id) => this.state.image.cluster.isDemoted(id));
  }

  get leaders(): number[] {
    return [0, 1, 2].map((index) => this.partition('t', index).leader);
  }

  /** Sends each broker's heartbeat once per second. */
  run(seconds: number, heartbeats: Heartbeats = {}): void {
    for (let second = 0; second < seconds; second++) {
      this.now += 1000;
      for (const id of this.ids) {
        const heartbeat = heartbeats[id] ?? {};
        if (heartbeat !== 'silent') this.heartbeat(id, heartbeat);
      }
      this.#heal();
      this.apply(decideFenceStaleBroker(this.context)?.records ?? []);
    }
  }

  changePartition(change: { isr: number[]; eligibleLeaderReplicas?: number[] }): void {
    const topicId = must(this.state.image.topics.get('t')).id;
    this.apply([{ type: 'partitionChange', topicId, partitionId: 0, ...change }]);
  }

  #heal(): void {
    const { records, unfinished, notice } = decideHealBrokers(this.context);
    this.apply(records);
    if (notice !== undefined) this.notices.push(notice);
    if (unfinished === true) this.#heal();
  }
}

const { NONE, UNREACHABLE, DISK_STALLED, LAGGING, METADATA_STALLED } = Demotion;

describe('demotion', () => {
  it('moves the leaderships of a broker that two followers cannot reach, and keeps it in the ISR', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    expect(cluster.demotions).toEqual([UNREACHABLE, NONE, NONE]);
    expect(cluster.leaders).toEqual([2, 2, 3]);
    expect(cluster.partition('t').isr).toEqual([1, 2, 3]);
    expect(cluster.notices).toEqual([expect.stringMatching(/^demoted broker 1 because other brokers get no resp/)]);
  });

  it('applies to a broker that reports a stalled disk', () => {
    const cluster = new Cluster();
    cluster.run(1, { 2: stalledDisk(2) });
    expect(cluster.demotions).toEqual([NONE, DISK_STALLED, NONE]);
  });

  it('applies to a broker whose event loop keeps stalling', () => {
    const cluster = new Cluster();
    cluster.run(1, { 2: reporting({ eventLoopStalled: true, slowBrokers: [2] }) });
    expect(cluster.demotions).toEqual([NONE, Demotion.EVENT_LOOP_STALLED, NONE]);
  });

  it('applies to a broker that lags behind two leaders, whatever it reports about them', () => {
    const cluster = new Cluster();
    const lagging = reporting({ laggingFollowers: [3] });
    cluster.run(1, { 1: lagging, 2: lagging, 3: reporting({ unresponsiveLeaders: [1, 2], slowBrokers: [1, 2] }) });
    expect(cluster.demotions).toEqual([NONE, NONE, LAGGING]);
  });

  it('hands over to the ELR if the broker is the last ISR member', () => {
    const cluster = new Cluster();
    cluster.changePartition({ isr: [1], eligibleLeaderReplicas: [3] });
    cluster.run(1, firstUnreachable);
    expect(cluster.partition('t')).toMatchObject({ leader: 3, isr: [3], elr: [1], leaderRecoveryState: 0 });
  });

  it('never elects a replica that lacks committed records, and never leaves a partition without a leader', () => {
    const cluster = new Cluster({ 'unclean.leader.election.enable': true });
    cluster.changePartition({ isr: [1], eligibleLeaderReplicas: [3] });
    cluster.heartbeat(3, { fence: true });
    cluster.run(3, { 1: stalledDisk(1), 3: 'silent' });
    expect(cluster.demotions[0]).toBe(DISK_STALLED);
    expect(cluster.partition('t')).toMatchObject({ leader: 1, isr: [1], leaderEpoch: 0 });
  });

  it('prefers a broker with cordoned directories to a demoted one', () => {
    const cluster = new Cluster();
    const cordoned = (id: number): Heartbeat => ({
      ...unreachable(1),
      cordonedLogDirs: [...must(cluster.state.image.cluster.broker(id)).logDirs],
    });
    cluster.run(3, { 2: cordoned(2), 3: cordoned(3) });
    expect(cluster.leaders).not.toContain(1);
  });

  it('excludes a broker from new partitions and preferred elections, unless no other replica can lead', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    cluster.createTopic('new', { assignments: [[1, 2]] });
    expect(cluster.partition('new').leader).toBe(2);
    expect(decideBalancePreferredLeaders(cluster.context).records).toEqual([]);
    cluster.expireSessions(2);
    expect(cluster.partition('new').leader).toBe(1);
  });
});

describe('healing does no harm', () => {
  const everybodyUnresponsive = (id: number): Heartbeat => {
    const others = [1, 2, 3].filter((other) => other !== id);
    return reporting({ unresponsiveLeaders: others, slowBrokers: others });
  };

  it.each<[string, Heartbeats]>([
    ['all disks are stalled', { 1: stalledDisk(1), 2: stalledDisk(2), 3: stalledDisk(3) }],
    ['one disk is stalled and another is slow', { 1: stalledDisk(1), 2: reporting({ slowBrokers: [2] }) }],
    [
      'one event loop stalls and another is busy',
      { 1: reporting({ eventLoopStalled: true }), 2: reporting({ eventLoopBusy: true }) },
    ],
    ['all links are slow', { 1: everybodyUnresponsive(1), 2: everybodyUnresponsive(2), 3: everybodyUnresponsive(3) }],
    ['an accuser is overloaded', { 2: unreachable(1), 3: unreachable(1, { slowBrokers: [1, 3] }) }],
    ['only the link between two brokers is broken', { 1: unreachable(2), 2: unreachable(1) }],
    ['one broker accuses both others', { 3: everybodyUnresponsive(3) }],
    ['the health of another broker is unknown', { 1: stalledDisk(1), 3: 'silent' }],
  ])('demotes no broker if %s', (_, heartbeats) => {
    const cluster = new Cluster({ 'broker.session.timeout.ms': 600_000 });
    cluster.run(4, { 3: 'silent' });
    cluster.run(60, heartbeats);
    expect([cluster.notices, cluster.leaders]).toEqual([[], [1, 2, 3]]);
  });

  it('demotes at most a minority of the brokers', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    cluster.run(60, { 2: stalledDisk(2) });
    expect(cluster.demotions).toEqual([UNREACHABLE, NONE, NONE]);
  });

  it('demotes two of five brokers, but not three', () => {
    const cluster = new Cluster({}, [{}, {}, {}, {}, {}]);
    for (const id of [1, 2, 3]) cluster.run(1, { [id]: stalledDisk(id) });
    expect(cluster.demoted).toEqual([1, 2]);
  });

  it('ignores the accusations of a demoted broker that is still faulty', () => {
    const cluster = new Cluster({}, [{}, {}, {}, {}, {}]);
    cluster.run(1, { 1: stalledDisk(1) });
    cluster.run(10, { 1: unreachable(2), 3: unreachable(2) });
    expect(cluster.demoted).toEqual([1]);
  });

  it('ignores the report of an earlier incarnation', () => {
    const cluster = new Cluster();
    cluster.heartbeat(1, stalledDisk(1));
    const broker = must(cluster.state.image.cluster.broker(1));
    expect(cluster.sessions.health.reportOf({ ...broker, epoch: broker.epoch + 1 }, cluster.now)).toBeUndefined();
  });

  it('moves leadership once for a fault that comes and goes', () => {
    const cluster = new Cluster();
    for (let round = 0; round < 20; round++) {
      cluster.run(5, firstUnreachable);
      cluster.run(20, firstRecovered);
      cluster.apply(decideBalancePreferredLeaders(cluster.context).records);
    }
    expect(cluster.partition('t')).toMatchObject({ leader: 2, leaderEpoch: 1 });
  });

  it('demotes no broker and lifts existing demotions if self.healing.enable is false', () => {
    const cluster = new Cluster({ 'self.healing.enable': false });
    const brokerEpoch = cluster.state.image.cluster.brokerEpoch(2);
    cluster.apply([{ type: 'brokerRegistrationChange', brokerId: 2, brokerEpoch, demotion: LAGGING }]);
    cluster.run(5, firstUnreachable);
    expect(cluster.demotions).toEqual([NONE, NONE, NONE]);
  });
});

describe('recovery', () => {
  /** Returns the seconds that broker 1 must pass its probes until its demotion is lifted. */
  function holdTimeOf(cluster: Cluster): number {
    let seconds = -1;
    for (; cluster.demotions[0] !== NONE && seconds < 2000; seconds++) cluster.run(1, firstRecovered);
    return seconds;
  }

  it('requires passed probes, and not merely the absence of accusations, a restart or a new controller', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    cluster.expireSessions(1);
    cluster.bringUp([1]);
    cluster.commit();
    cluster.revert();
    cluster.run(120);
    expect(cluster.demotions[0]).toBe(UNREACHABLE);
  });

  it('returns leadership after a hold time that doubles with each repeat and is forgotten eventually', () => {
    const cluster = new Cluster();
    const holdTimes = [0, 0, 0, 2100].map((healthySeconds) => {
      cluster.run(healthySeconds);
      cluster.run(1, firstUnreachable);
      return holdTimeOf(cluster);
    });
    expect(holdTimes).toEqual([32, 64, 128, 32]);
    cluster.apply(decideBalancePreferredLeaders(cluster.context).records);
    expect(cluster.leaders).toEqual([1, 2, 3]);
  });

  it('starts the first hold time again under a new controller', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    holdTimeOf(cluster);
    cluster.run(1, firstUnreachable);
    cluster.run(20, firstRecovered);
    cluster.commit();
    cluster.revert();
    expect(holdTimeOf(cluster)).toBe(32);
  });

  it('does not start while the broker finds itself slow', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    cluster.run(60, { ...firstRecovered, 1: reporting({ slowBrokers: [1] }) });
    expect(holdTimeOf(cluster)).toBe(32);
  });

  it('needs no probes once all other brokers are down', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    cluster.run(60, { 2: 'silent', 3: 'silent' });
    expect(cluster.demoted).toEqual([]);
  });

  it('does not wait for the probes of a fenced broker', () => {
    const cluster = new Cluster();
    cluster.run(1, firstUnreachable);
    cluster.expireSessions(3);
    cluster.run(40, { 2: recovered(1), 3: 'silent' });
    expect(cluster.demotions[0]).toBe(NONE);
  });

  it.each([0, 2])('ends early if another broker becomes faulty, after %i earlier demotions', (earlier) => {
    const cluster = new Cluster();
    for (let round = 0; round < earlier; round++) {
      cluster.run(1, firstUnreachable);
      holdTimeOf(cluster);
    }
    cluster.run(1, firstUnreachable);
    const secondUnreachable = { 1: unreachable(2), 3: unreachable(2, { recoveredBrokers: [1] }) };
    cluster.run(8, secondUnreachable);
    expect(cluster.demotions).toEqual([UNREACHABLE, NONE, NONE]);
    cluster.run(1, secondUnreachable);
    expect([cluster.demotions, cluster.leaders.includes(2)]).toEqual([[NONE, UNREACHABLE, NONE], false]);
  });
});

describe('a broker that was fenced for missed heartbeats', () => {
  it('leads again only after it has passed its probes', () => {
    const cluster = new Cluster();
    cluster.run(10, { 1: 'silent' });
    cluster.run(60);
    cluster.changePartition({ isr: [1, 2, 3] });
    expect(decideBalancePreferredLeaders(cluster.context).records).toEqual([]);
    expect(cluster.demotions).toEqual([Demotion.MISSED_HEARTBEATS, NONE, NONE]);
    cluster.run(40, firstRecovered);
    cluster.apply(decideBalancePreferredLeaders(cluster.context).records);
    expect(cluster.leaders).toEqual([1, 2, 3]);
  });

  it.each<[string, (cluster: Cluster) => void]>([
    ['it has restarted', (cluster) => cluster.bringUp([1])],
    ['another broker is slow too', (cluster) => cluster.run(1, { 2: reporting({ slowBrokers: [2] }) })],
  ])('is not demoted if %s', (_, unfence) => {
    const cluster = new Cluster();
    cluster.run(10, { 1: 'silent' });
    unfence(cluster);
    cluster.run(10);
    expect(cluster.notices).toEqual([]);
  });
});

describe('a broken link in a cluster with transactions', () => {
  function withBrokenLink(): Cluster {
    const cluster = new Cluster();
    cluster.createTopic('__transaction_state', { assignments: [[1, 2, 3]] });
    cluster.run(4, { 1: unreachable(2), 2: unreachable(1) });
    expect(cluster.notices).toEqual([]);
    cluster.run(1, { 1: unreachable(2), 2: unreachable(1) });
    cluster.run(100, { 1: unreachable(2), 3: recovered(1) });
    return cluster;
  }

  it('demotes one end until the link has worked for the hold time', () => {
    const cluster = withBrokenLink();
    cluster.run(31, firstRecovered);
    expect([cluster.demotions, cluster.notices.length]).toEqual([[Demotion.BROKEN_LINK, NONE, NONE], 1]);
    cluster.run(1, firstRecovered);
    expect(cluster.demotions).toEqual([NONE, NONE, NONE]);
  });

  it.each<[string, Heartbeat | 'silent']>([
    ['finds one end slow', reporting({ slowBrokers: [1, 2] })],
    ['is down', 'silent'],
  ])('demotes neither end if the third broker %s', (_, third) => {
    const cluster = new Cluster();
    cluster.createTopic('__transaction_state', { assignments: [[1, 2, 3]] });
    cluster.run(30, { 1: unreachable(2), 2: unreachable(1), 3: third });
    expect(cluster.notices).toEqual([]);
  });

  it('demotes the other end instead as soon as a second broker accuses it', () => {
    const cluster = withBrokenLink();
    cluster.run(1, { 1: unreachable(2), 3: unreachable(2, { recoveredBrokers: [1] }) });
    expect(cluster.demotions).toEqual([NONE, UNREACHABLE, NONE]);
  });
});

describe('stale metadata', () => {
  /** Returns the heartbeat of a broker that has applied every record before the one that this function appends. */
  function appendRecord(cluster: Cluster): Heartbeat {
    const offset = cluster.nextOffset - 1;
    cluster.apply([{ type: 'noOp' }]);
    return { offset };
  }

  const isFenced = (cluster: Cluster): boolean => must(cluster.state.image.cluster.broker(1)).fenced;

  it('demotes and fences a broker, which is unfenced when it catches up and leads after its hold time', () => {
    const cluster = new Cluster();
    const stale = appendRecord(cluster);
    cluster.run(6, { 1: stale });
    expect(cluster.notices).toEqual([]);
    cluster.run(1, { 1: stale });
    expect([cluster.demotions[0], isFenced(cluster), cluster.leaders]).toEqual([METADATA_STALLED, true, [2, 2, 3]]);
    cluster.run(60, { ...firstRecovered, 1: stale });
    expect(isFenced(cluster)).toBe(true);
    cluster.run(30, firstRecovered);
    expect([cluster.demotions[0], isFenced(cluster)]).toEqual([METADATA_STALLED, false]);
    cluster.run(10, firstRecovered);
    expect(cluster.demotions[0]).toBe(NONE);
  });

  it('applies to a broker whose offset advances too slowly', () => {
    const cluster = new Cluster();
    const offsets = Array.from({ length: 20 }, () => appendRecord(cluster));
    for (const heartbeat of offsets.slice(0, 7)) cluster.run(1, { 1: heartbeat });
    expect(isFenced(cluster)).toBe(true);
  });

  it.each([[[1]], [[1, 2]]])('only demotes a broker that a partition with the replicas %j needs', (replicas) => {
    const cluster = new Cluster();
    cluster.createTopic('needy', { assignments: [replicas], configs: { 'min.insync.replicas': `${replicas.length}` } });
    const stale = appendRecord(cluster);
    cluster.run(60, { ...firstRecovered, 1: stale });
    expect([cluster.demotions[0], isFenced(cluster), cluster.leaders]).toEqual([METADATA_STALLED, false, [2, 2, 3]]);
    expect([cluster.heartbeat(1, stale).shouldWithdraw, cluster.heartbeat(1).shouldWithdraw]).toEqual([
      true,
      undefined,
    ]);
  });

  it('is not a fault if only a minority of the brokers has the record', () => {
    const cluster = new Cluster();
    const stale = appendRecord(cluster);
    cluster.run(60, { 1: stale, 2: stale });
    expect([cluster.notices, cluster.heartbeat(1, stale).shouldWithdraw]).toEqual([[], undefined]);
  });

  it('is not a fault if the other brokers were almost as slow', () => {
    const cluster = new Cluster();
    const stale = appendRecord(cluster);
    cluster.run(6, { 1: stale, 2: stale, 3: stale });
    cluster.run(2, { 1: stale });
    cluster.run(10);
    expect(cluster.notices).toEqual([]);
  });

  it('does not count a stall of the controller', () => {
    const cluster = new Cluster();
    const stale = appendRecord(cluster);
    cluster.run(1, { 1: stale });
    cluster.now += 60_000;
    cluster.run(1, { 1: stale });
    expect(cluster.notices).toEqual([]);
  });
});

describe('failure domains', () => {
  /** Each letter is the rack or host of one broker. */
  const inRacks = (racks: string): BrokerOptions[] => Array.from(racks, (rack) => ({ rack }));
  const onHosts = (hosts: string): BrokerOptions[] => Array.from(hosts, (host) => ({ host }));
  const from = (ids: readonly number[], heartbeat: Heartbeat | 'silent'): Heartbeats =>
    Object.fromEntries(ids.map((id) => [id, heartbeat]));
  const accusing = (ids: number[], more: Report = {}): Heartbeat =>
    reporting({ unresponsiveLeaders: ids, slowBrokers: ids, ...more });
  const sixBrokers = (settings: TestSettings = {}): Cluster => new Cluster(settings, inRacks('abcabc'));
  const firstRackUnreachable = from([2, 3, 5, 6], accusing([1, 4]));

  it.each<[string, BrokerOptions[], number[]]>([
    ['a rack', inRacks('abcabc'), [1, 4]],
    ['a rack with most of the brokers', inRacks('abcaa'), [1, 4, 5]],
    ['a host without a rack', onHosts('abcabc'), [1, 4]],
    ['a host in the only rack', onHosts('abcabc').map((one) => ({ ...one, rack: 'r' })), [1, 4]],
    ['one broker of a rack', inRacks('abcabc'), [1]],
    ['one broker in the only rack', inRacks('aaaaaa'), [1]],
    ['one broker in two racks', inRacks('aba'), [2]],
    ['a broker whose followers share a host', onHosts('abbacc'), [1]],
  ])('demotes %s that is unreachable, until it has recovered', (_, brokers, faulty) => {
    const cluster = new Cluster({}, brokers);
    const others = cluster.ids.filter((id) => !faulty.includes(id));
    const followers = others.filter((id) => faulty.some((one) => cluster.partition('t', one - 1).isr.includes(id)));
    cluster.run(1, from(followers, accusing(faulty)));
    expect(cluster.demoted).toEqual(faulty);
    cluster.run(40, from(others, reporting({ recoveredBrokers: faulty })));
    expect(cluster.demoted).toEqual([]);
  });

  it.each<[string, string, Heartbeats]>([
    ['all disks are stalled', 'abcabc', Object.fromEntries([1, 2, 3, 4, 5, 6].map((id) => [id, stalledDisk(id)]))],
    ['all disks in use are stalled', 'abcabcabc', { 1: stalledDisk(1), 2: stalledDisk(2), 3: stalledDisk(3) }],
    ['the only two disks in use are stalled', 'abcabc', { 1: stalledDisk(1), 2: stalledDisk(2) }],
    ['all event loops in use are stalled', 'abcabcabc', from([1, 2, 3], reporting({ eventLoopStalled: true }))],
    ['two racks are slow', 'abcabc', from([1, 2, 3, 4, 5, 6], accusing([1, 2, 4, 5]))],
    ['only one rack accuses a broker', 'abcabc', from([2, 5], accusing([1]))],
    [
      'the only two racks accuse each other',
      'abab',
      { ...from([1, 3], accusing([2, 4])), ...from([2, 4], accusing([1, 3])) },
    ],
  ])('demotes no broker if %s', (_, racks, heartbeats) => {
    const cluster = new Cluster({}, inRacks(racks));
    cluster.run(60, heartbeats);
    expect(cluster.notices).toEqual([]);
  });

  it('demotes a stalled broker one timeout later if a disk in another rack is only slow', () => {
    const cluster = sixBrokers();
    const heartbeats = { 1: stalledDisk(1), 5: reporting({ slowBrokers: [5] }) };
    cluster.run(1, { 5: heartbeats[5] });
    cluster.run(3, heartbeats);
    expect(cluster.demoted).toEqual([]);
    cluster.run(3, heartbeats);
    expect(cluster.demoted).toEqual([1]);
  });

  it('demotes an unreachable broker while another rack is down', () => {
    const cluster = sixBrokers();
    cluster.run(11, from([3, 6], 'silent'));
    cluster.run(1, { ...from([3, 6], 'silent'), ...from([2, 5], accusing([1])) });
    expect(cluster.demoted).toEqual([1]);
  });

  it('does not let the brokers of a rack confirm their own recovery', () => {
    const cluster = sixBrokers();
    cluster.run(1, firstRackUnreachable);
    cluster.run(60, { 1: recovered(4), 4: recovered(1), ...from([3, 6], 'silent') });
    expect(cluster.demoted).toEqual([1, 4]);
  });

  it('lifts the demotions of a recovering rack early if another rack becomes faulty', () => {
    const cluster = sixBrokers();
    cluster.run(1, firstRackUnreachable);
    cluster.run(9, from([1, 3, 4, 6], accusing([2, 5], { recoveredBrokers: [1, 4] })));
    expect(cluster.demoted).toEqual([2, 5]);
  });

  it('demotes all brokers of a rack that missed their heartbeats', () => {
    const cluster = sixBrokers();
    cluster.run(11, from([1, 4], 'silent'));
    cluster.run(1);
    expect(cluster.demoted).toEqual([1, 4]);
  });

  it('demotes only one end of a broken link between two racks', () => {
    const cluster = sixBrokers();
    cluster.createTopic('__transaction_state', { assignments: [[1, 2, 3]] });
    cluster.run(5, { ...from([1, 4], accusing([2, 5])), ...from([2, 5], accusing([1, 4])) });
    expect(cluster.demoted).toEqual([1, 4]);
  });

  it.each([
    { silent: [2, 5], isIsolated: false },
    { silent: [2, 3], isIsolated: true },
  ])('makes the controller suspect itself only if several racks are silent: %j', ({ silent, isIsolated }) => {
    const cluster = sixBrokers();
    cluster.run(8, from(silent, 'silent'));
    cluster.now += 1000;
    expect(isControllerIsolated(cluster.context, 1)).toBe(isIsolated);
  });

  it.each([
    { nodeId: 1, slowBrokers: [1, 4], isUnhealed: true },
    { nodeId: 11, slowBrokers: [1, 4], isUnhealed: true },
    { nodeId: 1, slowBrokers: [1, 4, 3], isUnhealed: false },
    { nodeId: 11, slowBrokers: [3, 6], isUnhealed: false },
  ])('makes the controller suspect itself if its rack alone stays slow: %j', ({ nodeId, slowBrokers, isUnhealed }) => {
    const cluster = sixBrokers({ 'node.id': nodeId, 'broker.rack': 'a' });
    const heartbeats = { 2: reporting({ slowBrokers }), 4: reporting({ slowBrokers: [4] }) };
    cluster.run(10, heartbeats);
    expect(isOwnBrokerUnhealed(cluster.context, nodeId)).toBe(false);
    cluster.run(1, heartbeats);
    expect(isOwnBrokerUnhealed(cluster.context, nodeId)).toBe(isUnhealed);
  });
});
