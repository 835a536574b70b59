/**
 * Demotes a broker that sends heartbeats but makes no progress, moves its leaderships, and lifts the demotion when the
 * broker has recovered. A demoted broker whose metadata is stale is also fenced. This runs after each heartbeat, on the
 * evidence in `BrokerHealth`.
 *
 *    healthy ──faulty while the others are healthy──▶ demoted ──passes probes for the hold time──▶ healthy
 *
 * Each decision does one of these steps, so that the next one is planned on the updated metadata image.
 */
import { shareStateTopic, transactionTopic } from '@tidelog/base';
import { Demotion, demotionReasons, type BrokerImage, type MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext, PeriodicDecision } from '../decision.ts';
import { planDemotedLeaders, topicsOf } from '../partition-changes.ts';
import { minInSyncReplicas } from '../topic-settings.ts';

/** The maximum number of partition changes per batch, so that a handover does not block the event loop. */
const changesAtOnce = 500;
/** The coordinators of these topics exchange requests with partition leaders, so all leaders must reach each other. */
const interconnectedTopics = [transactionTopic, shareStateTopic];

export function decideHealBrokers(context: DecisionContext): PeriodicDecision {
  const { image, settings, sessions, now } = context;
  const brokers = [...image.cluster.brokers.values()];
  const active = brokers.filter(({ id }) => image.cluster.isActive(id));
  const returned = findReturned(context, active);
  if (!settings.current['self.healing.enable']) {
    const demoted = brokers.find(isDemoted);
    return demoted === undefined ? { records: [] } : lift(demoted, 'self.healing.enable is false');
  }
  for (const { id } of brokers) if (!image.cluster.isActive(id)) sessions.health.onInactive(id);
  const demoted = active.filter(isDemoted);
  let exchangeable: BrokerImage | undefined;
  for (const broker of demoted) {
    const recovery = sessions.health.checkRecovery(broker, except(active, broker), now);
    if (recovery === 'recovered') return lift(broker, 'it has recovered');
    if (recovery === 'recovering') exchangeable = broker;
  }
  const faulty = findFaulty(
    context,
    active.filter((broker) => !isDemoted(broker) || broker === exchangeable),
  );
  // Demote only a minority, because the other brokers must carry the whole load.
  if (demoted.length < Math.max(1, Math.floor((active.length - 1) / 2))) {
    const found = faulty ?? returned ?? findBrokenLink(context, active);
    if (found !== undefined) return demote(context, found);
  } else if (faulty !== undefined && exchangeable !== undefined) {
    return lift(exchangeable, `it is healthier than broker ${faulty.broker.id}`);
  }
  for (const broker of demoted) {
    const records = planDemotedLeaders(context, { brokerId: broker.id, maxChanges: changesAtOnce });
    if (records.length > 0) return { records, unfinished: true };
    // Such a broker cannot learn of its demotion, and gives clients outdated leaders. Fencing hides it from them.
    if (sessions.health.hasStaleMetadata(broker, except(active, broker), now) && !isIndispensable(context, broker.id)) {
      sessions.expire(broker.id, 'staleMetadata', now);
    }
  }
  return { records: [] };
}

/**
 * Returns true if self-healing fails to work around the broker on this controller's own node. The node's fault may
 * also keep the other brokers' accusations and ISR changes from reaching this controller.
 */
export function isOwnBrokerUnhealed({ image, sessions, now }: DecisionContext, nodeId: number): boolean {
  const peers = [...image.cluster.aliveBrokers()].filter((broker) => broker.id !== nodeId && !isDemoted(broker));
  return sessions.health.keepsDelaying(nodeId, peers, now);
}

interface Faulty {
  readonly broker: BrokerImage;
  readonly demotion: Demotion;
}

/** `trusted` are the active brokers whose reports count. */
function findFaulty({ sessions, now }: DecisionContext, trusted: readonly BrokerImage[]): Faulty | undefined {
  const suspects = sessions.health.suspects();
  for (const broker of trusted.filter((one) => suspects.has(one.id) && !isDemoted(one))) {
    const demotion = sessions.health.faultOf(broker, except(trusted, broker), now);
    if (demotion !== Demotion.NONE) return { broker, demotion };
  }
  return undefined;
}

/** Returns a broker that has just been unfenced without a restart. One heartbeat does not prove that it is healthy. */
function findReturned({ sessions, now }: DecisionContext, active: readonly BrokerImage[]): Faulty | undefined {
  const { health } = sessions;
  const broker = health
    .takeReturned(active)
    .find((one) => !isDemoted(one) && health.areHealthy(except(active, one), now));
  return broker && { broker, demotion: Demotion.MISSED_HEARTBEATS };
}

/** Returns one end of a broken link that blocks transactions or share groups. ISR changes suffice for other writes. */
function findBrokenLink({ image, sessions, now }: DecisionContext, active: readonly BrokerImage[]): Faulty | undefined {
  if (sessions.health.suspects().size === 0) return undefined;
  if (interconnectedTopics.every((name) => image.topics.get(name) === undefined)) return undefined;
  const leading = active.filter((one) => !isDemoted(one));
  const broker = leading.find((one) => sessions.health.hasBrokenLink(one, except(leading, one), now));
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

function except(brokers: readonly BrokerImage[], broker: BrokerImage): BrokerImage[] {
  return brokers.filter((other) => other !== broker);
}
