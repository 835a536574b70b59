/**
 * The replication factor and the minimum ISR of a new topic if the operator has set neither. Both follow from the size
 * of the cluster, whereas Kafka's defaults are 1.
 */
import type { Millis } from '@tidelog/base';
import { overrideOf, type ConfigTexts, type Settings } from '@tidelog/config';
import { isBrokerCordoned } from '../cordoned-directories.ts';
import type { DecisionContext } from '../decision.ts';
import { minInSyncReplicas, minInSyncReplicasKey } from './topic-settings.ts';

const replicationKey = 'default.replication.factor';

/** Marks a cluster-wide min.insync.replicas that the controller has stored, and that no operator has set. */
export const autoMinIsrKey = 'min.insync.replicas.auto.enable';

/** For this long after a broker has first registered, the other brokers of a small cluster may still be starting. */
export const brokerStartupMs: Millis = 10_000;

/** A fenced broker counts, so a topic that is created during an outage has as many replicas as any other. */
export function defaultReplicationFactor({ image, settings }: DecisionContext): number {
  const configured = settings.current[replicationKey];
  if (settings.staticConfig.has(replicationKey)) return configured;
  const brokers = [...image.cluster.brokers.keys()].filter((id) => !isBrokerCordoned(image, id));
  return Math.max(1, Math.min(configured, brokers.length));
}

/** Returns true if a topic with this default replication factor gets three replicas once a third broker joins. */
export function isProvisional({ settings }: DecisionContext, replicationFactor: number): boolean {
  return replicationFactor < 3 && expectedBrokers(settings) === 3 && !settings.staticConfig.has(replicationKey);
}

/** Returns true if the default replication factor is too low only because brokers have yet to register. */
export function awaitsBrokers({ image: { cluster }, settings, sessions, now, voterIds }: DecisionContext): boolean {
  if (settings.staticConfig.has(replicationKey) || cluster.brokers.size >= expectedBrokers(settings)) return false;
  const isCombined = settings.current['process.roles'].includes('broker');
  const controllers = Math.max(voterIds.length, settings.current['controller.quorum.bootstrap.servers'].length);
  const isSingleNode = isCombined && controllers <= 1 && cluster.brokers.size <= 1;
  if (isSingleNode) return false;
  if (now - sessions.lastJoinAt < brokerStartupMs) return true;
  // This setting says that a node is missing on purpose.
  if (settings.current['controller.quorum.majority.bootstrap.enable']) return false;
  // If this controller is also a broker, a voter that has never started probably is one too.
  const hasNeverStarted = (id: number): boolean =>
    id !== settings.nodeId && !cluster.controllers.has(id) && cluster.broker(id) === undefined;
  return isCombined && voterIds.some(hasNeverStarted);
}

/** Returns the cluster-wide settings for the minimum ISR of a new cluster. ELR requires one (KIP-966). */
export function initialMinIsrConfigs(settings: Settings): ConfigTexts {
  const configured = String(settings.staticValues[minInSyncReplicasKey]);
  if (settings.staticConfig.has(minInSyncReplicasKey)) return new Map([[minInSyncReplicasKey, configured]]);
  const minimum = String(minIsrFor(expectedBrokers(settings)));
  return new Map([
    [minInSyncReplicasKey, minimum],
    [autoMinIsrKey, 'true'],
  ]);
}

/** Returns the min.insync.replicas that a new topic must set, or undefined if the cluster's default applies. */
export function minIsrOverride(context: DecisionContext, replicationFactor: number): number | undefined {
  if (overrideOf('broker', context.image.configs.clusterDefault(), autoMinIsrKey) !== true) return undefined;
  const wanted = minIsrFor(replicationFactor);
  // No topic has an empty name, so it gets the default. A leader caps that at the replication factor.
  return Math.min(minInSyncReplicas(context, ''), replicationFactor) === wanted ? undefined : wanted;
}

/** With two replicas, a minimum of two would block writes during every restart. */
function minIsrFor(replicationFactor: number): number {
  return replicationFactor >= 3 ? 2 : 1;
}

/** A cluster of fewer than three brokers must lower offsets.topic.replication.factor, or it has no groups. */
function expectedBrokers({ current }: Settings): number {
  return Math.min(3, current['offsets.topic.replication.factor']);
}
