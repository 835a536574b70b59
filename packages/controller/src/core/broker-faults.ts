/**
 * Attributes a fault to a broker, from the evidence in `BrokerHealth`. These functions change no state.
 *
 * The brokers of a host or rack can share a fault, so each rule is tried for every failure domain of a broker, with the
 * brokers outside that domain as its peers. Evidence counts only if a majority of those peers is free of the fault. If
 * several domains are slow, moving leaderships between them would not help.
 */
import { shareStateTopic, transactionTopic } from '@tidelog/base';
import { Demotion, type BrokerImage } from '@tidelog/metadata';
import { accusedBy, lagsOnMetadata, type HealthReport } from './broker-health.ts';
import type { DecisionContext } from './decision.ts';
import { topicsOf } from './partition-changes.ts';
import type { Topology } from './topology.ts';

export interface Fault {
  readonly broker: BrokerImage;
  readonly demotion: Demotion;
}

/** The brokers outside one failure domain of a broker. */
interface Peers {
  readonly ids: readonly number[];
  /** The reports that are up to date. */
  readonly reports: readonly HealthReport[];
  /** The reports that find none of the peers slow. Only these can accuse the broker. */
  readonly witnesses: readonly HealthReport[];
}

/** The coordinators of these topics exchange requests with partition leaders, so all leaders must reach each other. */
const interconnectedTopics = [transactionTopic, shareStateTopic];
/** For how many timeouts other brokers can find a faulty broker slow if self-healing works. */
const healingTimeouts = 2.5;

/** Returns a broker that makes no progress. `trusted` are the active brokers whose reports count. */
export function findStalledBroker(context: DecisionContext, trusted: readonly BrokerImage[]): Fault | undefined {
  const suspects = context.sessions.health.suspects();
  for (const broker of trusted.filter((one) => suspects.has(one.id) && !isDemoted(one))) {
    for (const peers of peersOf(context, broker, trusted)) {
      const fault = { broker, demotion: demotionOf(context, broker, peers) };
      if (fault.demotion !== Demotion.NONE && isConfinedToOneDomain(context, fault, trusted)) return fault;
    }
  }
  return undefined;
}

/** Returns a broker that has just been unfenced without a restart. One heartbeat does not prove that it is healthy. */
export function findReturnedBroker(context: DecisionContext, active: readonly BrokerImage[]): Fault | undefined {
  const broker = active
    .filter((one) => context.sessions.health.hasReturned(one) && !isDemoted(one))
    .find((one) => peersOf(context, one, active).some((peers) => isMajority(peers.witnesses, peers)));
  return broker && { broker, demotion: Demotion.MISSED_HEARTBEATS };
}

/** Returns one end of a broken link that blocks transactions or share groups. ISR changes suffice for other writes. */
export function findBrokenLink(context: DecisionContext, active: readonly BrokerImage[]): Fault | undefined {
  if (interconnectedTopics.every((name) => context.image.topics.get(name) === undefined)) return undefined;
  const leading = active.filter((one) => !isDemoted(one));
  const demoted = active.filter(isDemoted);
  const topology = topologyOf(context);
  // All demotions for a link between two hosts must be at the same end.
  const isAtDemotedEnd = (id: number): boolean => demoted.some((one) => topology.canFailTogether([one.id, id]));
  const broker = leading.find((one) => {
    const lost = reportsOf(context, [one])
      .flatMap(lostLeadersOf)
      .filter((id) => !isAtDemotedEnd(id));
    // Either end may be at fault if a third domain has no trouble with the lost leader.
    const showsBrokenLink = ({ ids, witnesses }: Peers): boolean =>
      ids.some((id) => lost.includes(id)) && !topology.canFailTogether(ids) && witnesses.length === ids.length;
    return lost.length > 0 && peersOf(context, one, leading).some(showsBrokenLink);
  });
  return broker && { broker, demotion: Demotion.BROKEN_LINK };
}

/** Returns true if the broker has long failed to apply a metadata record that most others applied promptly. */
export function hasStaleMetadata(
  context: DecisionContext,
  broker: BrokerImage,
  active: readonly BrokerImage[],
): boolean {
  const own = context.sessions.health.reportOf(broker, context.now);
  return own !== undefined && peersOf(context, broker, active).some((peers) => lagsBehindPeers(own, peers));
}

/**
 * Returns true if self-healing fails to work around the brokers in this controller's own failure domain. Their fault
 * may also keep the other brokers' accusations and ISR changes from reaching this controller.
 */
export function isOwnBrokerUnhealed(context: DecisionContext, nodeId: number): boolean {
  const topology = topologyOf(context);
  const trusted = [...context.image.cluster.aliveBrokers()].filter((broker) => !isDemoted(broker));
  const domains = topology.commonDomains([nodeId]);
  const isDelayed = ({ receivedAt, onlySlowSince, time }: HealthReport): boolean =>
    domains.some((one) => receivedAt - (onlySlowSince.get(one) ?? receivedAt) >= healingTimeouts * time.timeoutMs);
  return reportsOf(context, topology.independentOf(nodeId, trusted)).some(isDelayed);
}

export function isDemoted({ demotion }: BrokerImage): boolean {
  return demotion !== Demotion.NONE;
}

export function topologyOf({ image, sessions }: DecisionContext): Topology {
  return sessions.health.topologyOf(image.cluster);
}

function demotionOf(context: DecisionContext, broker: BrokerImage, peers: Peers): Demotion {
  const { witnesses } = peers;
  if (!isMajority(witnesses, peers)) return Demotion.NONE;
  const own = context.sessions.health.reportOf(broker, context.now);
  if (own?.diskStalled === true) return Demotion.DISK_STALLED;
  // A busy machine delays processes unevenly, so this cause requires a wider margin.
  const idle = witnesses.filter(({ eventLoopBusy }) => !eventLoopBusy);
  if (own?.eventLoopStalled === true && isMajority(idle, peers)) return Demotion.EVENT_LOOP_STALLED;
  if (own !== undefined && lagsBehindPeers(own, peers)) return Demotion.METADATA_STALLED;
  const accusers = witnesses.filter((report) => accusedBy(report).includes(broker.id));
  if (!areEnoughAccusers(context, broker.id, idsOf(accusers))) return Demotion.NONE;
  const isUnreachable = accusers.some(({ unresponsiveLeaders }) => unresponsiveLeaders.includes(broker.id));
  return isUnreachable ? Demotion.UNREACHABLE : Demotion.LAGGING;
}

/**
 * Returns false if brokers in other domains have the same stall. Idle brokers look healthy, and can be a majority
 * although every broker with traffic is slow. A disk that is only slow counts for one timeout, because it may be about
 * to stall too.
 */
function isConfinedToOneDomain(context: DecisionContext, fault: Fault, trusted: readonly BrokerImage[]): boolean {
  const { sessions, settings, now } = context;
  const stalledMs = now - (sessions.health.reportOf(fault.broker, now)?.diskStalledSince ?? now);
  const isRecent = stalledMs < settings.current['self.healing.timeout.ms'];
  const hasSameStall = (report: HealthReport): boolean => {
    if (fault.demotion === Demotion.EVENT_LOOP_STALLED) return report.eventLoopStalled;
    if (fault.demotion !== Demotion.DISK_STALLED) return false;
    const hasSlowDisk = report.slowBrokers.includes(report.brokerId) && !report.eventLoopBusy;
    return report.diskStalledSince !== undefined || (hasSlowDisk && isRecent);
  };
  const affected = idsOf(reportsOf(context, trusted).filter(hasSameStall));
  return topologyOf(context).canFailTogether([fault.broker.id, ...affected]);
}

/**
 * One accuser is not enough, because the fault could be its own. Nor are the accusers of one host or rack, unless the
 * broker has no active, independent followers elsewhere.
 */
function areEnoughAccusers(context: DecisionContext, brokerId: number, accusers: readonly number[]): boolean {
  const topology = topologyOf(context);
  if (accusers.length <= 1) return false;
  if (!topology.canFailTogether(accusers)) return true;
  const isElsewhere = (id: number): boolean =>
    context.image.cluster.isActive(id) &&
    !topology.canFailTogether([brokerId, id]) &&
    !topology.canFailTogether([...accusers, id]);
  for (const { partitions } of topicsOf(context, context.index.topicsOn(brokerId))) {
    for (const { leader, replicas } of partitions.values()) {
      if (leader === brokerId && replicas.some(isElsewhere)) return false;
    }
  }
  return context.index.leaderships(brokerId) > 0;
}

function lagsBehindPeers(own: HealthReport, peers: Peers): boolean {
  const wasPrompt = ({ metadataOffset, metadataBacklog, time }: HealthReport): boolean =>
    metadataOffset >= own.metadataBacklog.mark && !metadataBacklog.wasSlow(time);
  return lagsOnMetadata(own) && isMajority(peers.reports.filter(wasPrompt), peers);
}

/** Returns the leaders that a broker has accused for a further timeout. */
function lostLeadersOf({ unresponsiveSince, time }: HealthReport): number[] {
  return [...unresponsiveSince].filter(([, since]) => time.now - since >= time.timeoutMs).map(([id]) => id);
}

/** A peer without an up-to-date report counts against the majority. */
function isMajority(reports: readonly HealthReport[], peers: Peers): boolean {
  return reports.length > peers.ids.length / 2;
}

/** Returns the peers among `brokers` for each failure domain of the broker. */
function peersOf(context: DecisionContext, broker: BrokerImage, brokers: readonly BrokerImage[]): Peers[] {
  const groups = topologyOf(context).peerGroups(broker.id, brokers);
  return groups.map((group) => {
    const ids = group.map(({ id }) => id);
    const reports = reportsOf(context, group);
    const witnesses = reports.filter(({ slowBrokers }) => !slowBrokers.some((id) => ids.includes(id)));
    return { ids, reports, witnesses };
  });
}

function reportsOf({ sessions, now }: DecisionContext, brokers: readonly BrokerImage[]): HealthReport[] {
  return brokers.flatMap((broker) => sessions.health.reportOf(broker, now) ?? []);
}

function idsOf(reports: readonly HealthReport[]): number[] {
  return reports.map(({ brokerId }) => brokerId);
}
