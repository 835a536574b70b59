/**
 * Demotes a broker that sends heartbeats but makes no progress, moves its leaderships, and lifts the demotion when the
 * broker has recovered. A demoted broker whose metadata is stale is also fenced. This runs after each heartbeat, on the
 * evidence in `BrokerHealth`.
 *
 *    healthy ──faulty while the others are healthy──▶ demoted ──passes probes for the hold time──▶ healthy
 *
 * The brokers of a host or rack can share a fault, so each rule is tried for every failure domain of a broker, with the
 * brokers outside that domain as its peers.
 *
 * Each decision does one of these steps, so that the next one is planned on the updated metadata image.
 */
import { shareStateTopic, transactionTopic } from '@tidelog/base';
import { Demotion, demotionReasons, type BrokerImage, type MetadataRecord } from '@tidelog/metadata';
import { changesPerBatch, type DecisionContext, type PeriodicDecision } from '../decision.ts';
import { planDemotedLeaders, topicsOf } from '../partition-changes.ts';
import { minInSyncReplicas } from '../topic-settings.ts';
import type { Topology } from '../topology.ts';

/** The coordinators of these topics exchange requests with partition leaders, so all leaders must reach each other. */
const interconnectedTopics = [transactionTopic, shareStateTopic];

export function decideHealBrokers(context: DecisionContext): PeriodicDecision {
  const { image, settings, sessions, now } = context;
  const brokers = [...image.cluster.brokers.values()];
  const active = brokers.filter(({ id }) => image.cluster.isActive(id));
  if (!settings.current['self.healing.enable']) {
    sessions.health.forgetReturns(active);
    const demoted = brokers.find(isDemoted);
    return demoted === undefined ? { records: [] } : lift(demoted, 'self.healing.enable is false');
  }
  for (const { id } of brokers) if (!image.cluster.isActive(id)) sessions.health.onInactive(id);
  const demoted = active.filter(isDemoted);
  const topology = topologyOf(context);
  const recovering: BrokerImage[] = [];
  for (const broker of demoted) {
    const recovery = sessions.health.checkRecovery(broker, active, topology, now);
    if (recovery === 'recovered') return lift(broker, 'it has recovered');
    if (recovery === 'recovering') recovering.push(broker);
  }
  const trusted = active.filter((broker) => !isDemoted(broker) || recovering.includes(broker));
  const faulty = findFaulty(context, trusted);
  const found = faulty ?? findReturned(context, active) ?? findBrokenLink(context, active);
  if (found !== undefined) {
    // Demote only a minority or one failure domain, because the other brokers must carry the whole load.
    const ids = [...demoted, found.broker].map(({ id }) => id);
    if (ids.length < active.length / 2 || topology.canFailTogether(ids)) return demote(context, found);
  }
  sessions.health.forgetReturns(active);
  const [exchangeable] = recovering;
  if (faulty !== undefined && exchangeable !== undefined) {
    return lift(exchangeable, `it is healthier than broker ${faulty.broker.id}`);
  }
  for (const broker of demoted) {
    const records = planDemotedLeaders(context, { brokerId: broker.id, maxChanges: changesPerBatch });
    if (records.length > 0) return { records, unfinished: true };
    // Such a broker cannot learn of its demotion, and gives clients outdated leaders. Fencing hides it from them.
    const isStale = (peers: BrokerImage[]): boolean => sessions.health.hasStaleMetadata(broker, peers, now);
    if (topology.peerGroups(broker.id, active).some(isStale) && !isIndispensable(context, broker.id)) {
      sessions.expire(broker.id, 'staleMetadata', now);
    }
  }
  return { records: [] };
}

/**
 * Returns true if self-healing fails to work around the brokers in this controller's own failure domain. Their fault
 * may also keep the other brokers' accusations and ISR changes from reaching this controller.
 */
export function isOwnBrokerUnhealed(context: DecisionContext, nodeId: number): boolean {
  const { image, sessions, now } = context;
  const topology = topologyOf(context);
  const trusted = [...image.cluster.aliveBrokers()].filter((broker) => !isDemoted(broker));
  const peers = topology.independentOf(nodeId, trusted);
  const domains = topology.commonDomains([nodeId]);
  return domains.some((domain) => sessions.health.keepsDelaying(domain, peers, now));
}

interface Faulty {
  readonly broker: BrokerImage;
  readonly demotion: Demotion;
}

/** `trusted` are the active brokers whose reports count. */
function findFaulty(context: DecisionContext, trusted: readonly BrokerImage[]): Faulty | undefined {
  const { health } = context.sessions;
  const topology = topologyOf(context);
  const suspects = health.suspects();
  for (const broker of trusted.filter((one) => suspects.has(one.id) && !isDemoted(one))) {
    for (const peers of topology.peerGroups(broker.id, trusted)) {
      const demotion = health.faultOf(broker, peers, (ids) => areEnoughAccusers(context, broker.id, ids), context.now);
      if (demotion === Demotion.NONE) continue;
      // Idle brokers look healthy, and can be a majority although every broker with traffic is slow.
      const affected = [broker.id, ...health.withSameStall(broker, demotion, trusted, context.now)];
      if (topology.canFailTogether(affected)) return { broker, demotion };
    }
  }
  return undefined;
}

/**
 * One accuser is not enough, because the fault could be its own. Nor are the accusers of one host or rack, unless the
 * broker has no active, independent followers elsewhere.
 */
function areEnoughAccusers(context: DecisionContext, brokerId: number, accusers: readonly number[]): boolean {
  const topology = topologyOf(context);
  if (accusers.length < 2) return false;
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

/** Returns a broker that has just been unfenced without a restart. One heartbeat does not prove that it is healthy. */
function findReturned(context: DecisionContext, active: readonly BrokerImage[]): Faulty | undefined {
  const { health } = context.sessions;
  const topology = topologyOf(context);
  const broker = active
    .filter((one) => health.hasReturned(one) && !isDemoted(one))
    .find(({ id }) => topology.peerGroups(id, active).some((peers) => health.areHealthy(peers, context.now)));
  return broker && { broker, demotion: Demotion.MISSED_HEARTBEATS };
}

/** Returns one end of a broken link that blocks transactions or share groups. ISR changes suffice for other writes. */
function findBrokenLink(context: DecisionContext, active: readonly BrokerImage[]): Faulty | undefined {
  const { image, sessions, now } = context;
  if (sessions.health.suspects().size === 0) return undefined;
  if (interconnectedTopics.every((name) => image.topics.get(name) === undefined)) return undefined;
  const leading = active.filter((one) => !isDemoted(one));
  const demoted = active.filter(isDemoted);
  const topology = topologyOf(context);
  // All demotions for a link between two hosts must be at the same end.
  const isAtDemotedEnd = (id: number): boolean => demoted.some((one) => topology.canFailTogether([one.id, id]));
  const broker = leading.find((one) => {
    const lost = sessions.health.lostLeaders(one, now).filter((id) => !isAtDemotedEnd(id));
    // Either end may be at fault if a third domain has no trouble with the lost leader.
    const showsBrokenLink = (peers: BrokerImage[]): boolean =>
      peers.some(({ id }) => lost.includes(id)) &&
      !topology.canFailTogether(peers.map(({ id }) => id)) &&
      sessions.health.areAllHealthy(peers, now);
    return lost.length > 0 && topology.peerGroups(one.id, leading).some(showsBrokenLink);
  });
  return broker && { broker, demotion: Demotion.BROKEN_LINK };
}

/** Returns true if fencing the broker would take a partition offline or below min.insync.replicas. */
function isIndispensable(context: DecisionContext, brokerId: number): boolean {
  for (const topic of topicsOf(context, context.index.topicsOn(brokerId))) {
    const minimum = minInSyncReplicas(context, topic.name);
    for (const { isr } of topic.partitions.values()) if (isr.length <= minimum && isr.includes(brokerId)) return true;
  }
  return false;
}

function demote({ sessions, now }: DecisionContext, { broker, demotion }: Faulty): PeriodicDecision {
  sessions.health.onDemoted(broker.id, now);
  const notice = `demoted broker ${broker.id} because ${demotionReasons[demotion]}; moving its leaderships`;
  return { records: [demotionRecord(broker, demotion)], unfinished: true, notice };
}

function lift(broker: BrokerImage, reason: string): PeriodicDecision {
  const notice = `lifted the demotion of broker ${broker.id} because ${reason}`;
  return { records: [demotionRecord(broker, Demotion.NONE)], unfinished: true, notice };
}

function demotionRecord({ id, epoch }: BrokerImage, demotion: Demotion): MetadataRecord {
  return { type: 'brokerRegistrationChange', brokerId: id, brokerEpoch: epoch, demotion };
}

function isDemoted({ demotion }: BrokerImage): boolean {
  return demotion !== Demotion.NONE;
}

function topologyOf({ image, sessions }: DecisionContext): Topology {
  return sessions.health.topologyOf(image.cluster);
}
