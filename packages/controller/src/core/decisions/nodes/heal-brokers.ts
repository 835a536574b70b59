/**
 * Demotes a broker that sends heartbeats but makes no progress, moves its leaderships, and lifts the demotion when the
 * broker has recovered. A demoted broker whose metadata is stale is also fenced. This runs after each heartbeat.
 *
 *    healthy ──faulty while the others are healthy──▶ demoted ──passes probes for the hold time──▶ healthy
 *
 * Each decision takes one step, so that the next one is planned on the updated metadata image.
 */
import { assert } from '@tidelog/base';
import { Demotion, demotionReasons, type BrokerImage, type MetadataRecord } from '@tidelog/metadata';
import * as faults from '../../broker-faults.ts';
import { changesPerBatch, type DecisionContext, type PeriodicDecision } from '../../decision.ts';
import { planDemotedLeaders, topicsOf } from '../../partition-changes.ts';
import { minInSyncReplicas } from '../../topics/topic-settings.ts';

type HealingStep =
  | { readonly kind: 'demote'; readonly fault: faults.Fault }
  | { readonly kind: 'lift'; readonly broker: BrokerImage; readonly reason: string }
  | { readonly kind: 'move-leaders'; readonly records: readonly MetadataRecord[] }
  /** No record is needed. The stale brokers cannot learn of their demotion, and give clients outdated leaders. */
  | { readonly kind: 'settled'; readonly stale: readonly BrokerImage[] };

export function decideHealBrokers(context: DecisionContext): PeriodicDecision {
  const { image, sessions, now } = context;
  sessions.health.onCheck(image.cluster, now);
  const step = planHealing(context);
  if (step.kind === 'demote') {
    const { broker, demotion } = step.fault;
    assert(image.cluster.isActive(broker.id), 'only an active broker can be demoted');
    sessions.health.onDemoted(broker.id, now);
    const notice = `demoted broker ${broker.id} because ${demotionReasons[demotion]}; moving its leaderships`;
    return { records: [demotionRecord(broker, demotion)], unfinished: true, notice };
  }
  if (step.kind === 'lift') {
    const notice = `lifted the demotion of broker ${step.broker.id} because ${step.reason}`;
    return { records: [demotionRecord(step.broker, Demotion.NONE)], unfinished: true, notice };
  }
  sessions.health.onSettled(image.cluster);
  if (step.kind === 'move-leaders') return { records: step.records, unfinished: true };
  // Fencing hides a broker from the clients.
  for (const { id } of step.stale) sessions.expire(id, 'staleMetadata', now);
  return { records: [] };
}

/** Returns the first step that applies. It changes no state. */
function planHealing(context: DecisionContext): HealingStep {
  const { image, settings, sessions, now } = context;
  const brokers = [...image.cluster.brokers.values()];
  if (!settings.current['self.healing.enable']) {
    const broker = brokers.find(faults.isDemoted);
    return broker ? { kind: 'lift', broker, reason: 'self.healing.enable is false' } : { kind: 'settled', stale: [] };
  }
  const active = brokers.filter(({ id }) => image.cluster.isActive(id));
  const demoted = active.filter(faults.isDemoted);
  const recovered = demoted.find((broker) => sessions.health.recoveryOf(broker, now) === 'recovered');
  if (recovered !== undefined) return { kind: 'lift', broker: recovered, reason: 'it has recovered' };

  const recovering = demoted.filter((broker) => sessions.health.recoveryOf(broker, now) === 'recovering');
  const trusted = active.filter((broker) => !faults.isDemoted(broker) || recovering.includes(broker));
  const stalled = faults.findStalledBroker(context, trusted);
  const fault = stalled ?? faults.findReturnedBroker(context, active) ?? faults.findBrokenLink(context, active);
  if (fault !== undefined && canSpare(context, [...demoted, fault.broker], active)) return { kind: 'demote', fault };
  if (stalled !== undefined && recovering[0] !== undefined) {
    return { kind: 'lift', broker: recovering[0], reason: `it is healthier than broker ${stalled.broker.id}` };
  }
  for (const { id: brokerId } of demoted) {
    const records = planDemotedLeaders(context, { brokerId, maxChanges: changesPerBatch });
    if (records.length > 0) return { kind: 'move-leaders', records };
  }
  const stale = demoted.filter((broker) => faults.hasStaleMetadata(context, broker, active));
  return { kind: 'settled', stale: stale.filter(({ id }) => !isIndispensable(context, id)) };
}

/** Only a minority or one failure domain can be demoted, because the other brokers must carry the whole load. */
function canSpare(context: DecisionContext, spared: readonly BrokerImage[], active: readonly BrokerImage[]): boolean {
  return spared.length < active.length / 2 || faults.topologyOf(context).canFailTogether(spared.map(({ id }) => id));
}

/** Returns true if fencing the broker would take a partition offline or below min.insync.replicas. */
function isIndispensable(context: DecisionContext, brokerId: number): boolean {
  for (const topic of topicsOf(context, context.index.topicsOn(brokerId))) {
    const minimum = minInSyncReplicas(context, topic.name);
    for (const { isr } of topic.partitions.values()) if (isr.length <= minimum && isr.includes(brokerId)) return true;
  }
  return false;
}

function demotionRecord(broker: BrokerImage, demotion: Demotion): MetadataRecord {
  assert(faults.isDemoted(broker) === (demotion === Demotion.NONE), 'a step must start or end a demotion');
  return { type: 'brokerRegistrationChange', brokerId: broker.id, brokerEpoch: broker.epoch, demotion };
}
