/**
 * Applies BrokerHeartbeat, with which a broker renews its session, reports its metadata offset and requests a state
 * change.
 *
 *                    caught up, !wantFence              wantShutDown, leads partitions
 *           FENCED ─────────────────────▶ UNFENCED ─────────────────────────────▶ CONTROLLED_SHUTDOWN
 *              │ ▲   wantFence, or timeout   │ │                                        │ leads none, and all active
 *              │ └───────────────────────────┘ │ wantShutDown, leads none               │ brokers have seen that
 *              └──────── wantShutDown ─────────┴──────────────▶ SHUTDOWN_NOW ◀──────────┘
 *
 * - SHUTDOWN_NOW is FENCED plus permission to stop. A broker leaves every ISR before it stops. Each heartbeat removes
 *   it from a limited number of ISRs, so that thousands of partitions do not block the event loop.
 * - A broker that was fenced after a timeout counts as caught up only when it has replayed the records that fenced it,
 *   because until then it may still act as leader. Kafka requires it to replay only its registration record.
 * - A broker whose disk is nearly full stays in every ISR, but leads only if no other ISR member has free space.
 *
 * Rejects an unregistered broker and a stale broker epoch.
 */
import type { Uuid } from '@tidelog/base';
import { DirectoryId, type BrokerImage, type MetadataRecord } from '@tidelog/metadata';
import { ErrorCode, type BrokerHeartbeat, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch } from '../../broker-epoch.ts';
import { changesPerBatch, type Decision, type DecisionContext } from '../../decision.ts';
import { sameMembers, without } from '../../lists.ts';
import {
  planBrokerLeaving,
  planChange,
  planMissingLeaders,
  planUncordonedLeaders,
  topicsOf,
} from '../../partition-changes.ts';
import type { PeriodicTask } from '../../periodic-work.ts';
import { fenceBroker } from './fence-stale-brokers.ts';

export type BrokerHeartbeatRequest = RequestOf<typeof BrokerHeartbeat>;

export type BrokerHeartbeatResponse = ResponseInputOf<typeof BrokerHeartbeat>;

type BrokerState = 'FENCED' | 'UNFENCED' | 'CONTROLLED_SHUTDOWN' | 'SHUTDOWN_NOW';

export function decideBrokerHeartbeat(
  context: DecisionContext,
  request: BrokerHeartbeatRequest,
  connectionId: number,
): Decision<BrokerHeartbeatResponse> {
  const { brokerId, brokerEpoch, currentMetadataOffset } = request;
  const failure = checkBrokerEpoch(context, { brokerId, brokerEpoch });
  const broker = context.image.cluster.broker(brokerId);
  if (failure !== undefined || broker === undefined) {
    const errorCode = failure?.errorCode ?? ErrorCode.BROKER_ID_NOT_REGISTERED;
    return {
      records: [],
      response: responseOf(errorCode, { isCaughtUp: false, isFenced: true, shouldShutDown: false }),
    };
  }
  const current = stateOf(broker);
  const leaving = request.wantShutDown ? planBrokerLeaving(context, { brokerId, maxChanges: changesPerBatch }) : [];
  const next = nextState(context, request, { broker, hasMoreToLeave: leaving.length === changesPerBatch });
  context.sessions.touch({ brokerId, brokerEpoch, metadataOffset: currentMetadataOffset, connectionId }, context.now);
  const offsets = { metadataOffset: currentMetadataOffset, metadataEndOffset: context.image.offset };
  const heartbeat = { cluster: context.image.cluster, progress: request.progress, ...offsets };
  context.sessions.health.onHeartbeat(broker, heartbeat, context.now);
  const isLeaving = next === 'CONTROLLED_SHUTDOWN' && leaving.length > 0;
  const records = [...transition(context, broker, next), ...(isLeaving ? leaving : []), ...cordon(broker, request)];
  if (isLeaving || (next === 'CONTROLLED_SHUTDOWN' && current !== next)) {
    // The other brokers must replay the new leaders before this broker stops serving requests.
    context.sessions.setControlledShutdownOffset(brokerId, context.nextOffset + records.length - 1);
  }
  if (next === 'SHUTDOWN_NOW') context.sessions.remove(brokerId);
  else if (next === 'UNFENCED') records.push(...uncordonedLeaders(context, broker, request));
  // Handle failed directories only if this heartbeat produced no other records. Deferring them is safe, because the
  // broker reports them again in each heartbeat.
  const offline = records.length > 0 ? [] : planDirectoriesOffline(context, broker, request.offlineLogDirs);
  const response = responseOf(ErrorCode.NONE, {
    isCaughtUp: isCaughtUp(context, request, broker),
    isFenced: next === 'FENCED' || next === 'SHUTDOWN_NOW',
    shouldShutDown: next === 'SHUTDOWN_NOW',
    ...(context.sessions.health.shouldWithdraw(broker, context.now) && { shouldWithdraw: true }),
    ...(context.sessions.storage.onHeartbeat(request, context.now) && { wantsLogSizes: true }),
  });
  // Self-healing evaluates each progress report. An unfencing includes only the first batch of its elections.
  const triggers: PeriodicTask[] = ['healBrokers'];
  if (current === 'FENCED' && records.length > changesPerBatch) triggers.push('electMissingLeaders');
  const unfinished = offline.at(-1)?.type === 'partitionChange';
  return { records: [...records, ...offline], response, unfinished, triggers, divisible: true };
}

function responseOf(
  errorCode: ErrorCode,
  outcome: Omit<BrokerHeartbeatResponse, 'errorCode'>,
): BrokerHeartbeatResponse {
  return { errorCode, ...outcome };
}

function stateOf(broker: BrokerImage): Exclude<BrokerState, 'SHUTDOWN_NOW'> {
  if (broker.fenced) return 'FENCED';
  return broker.inControlledShutdown ? 'CONTROLLED_SHUTDOWN' : 'UNFENCED';
}

interface ShutdownProgress {
  readonly broker: BrokerImage;
  /** True if the broker must leave more ISRs than one heartbeat can handle. */
  readonly hasMoreToLeave: boolean;
}

function nextState(
  context: DecisionContext,
  request: BrokerHeartbeatRequest,
  { broker, hasMoreToLeave }: ShutdownProgress,
): BrokerState {
  const { wantFence, wantShutDown } = request;
  const leads = context.index.leaderships(broker.id) > 0;
  switch (stateOf(broker)) {
    case 'FENCED':
      if (wantShutDown) return 'SHUTDOWN_NOW';
      return !wantFence && isCaughtUp(context, request, broker) ? 'UNFENCED' : 'FENCED';
    case 'UNFENCED':
      if (wantShutDown) return leads || hasMoreToLeave ? 'CONTROLLED_SHUTDOWN' : 'SHUTDOWN_NOW';
      return wantFence ? 'FENCED' : 'UNFENCED';
    default:
      if (leads || hasMoreToLeave) return 'CONTROLLED_SHUTDOWN';
      return othersHaveRead(context, broker.id) ? 'SHUTDOWN_NOW' : 'CONTROLLED_SHUTDOWN';
  }
}

function isCaughtUp(context: DecisionContext, request: BrokerHeartbeatRequest, broker: BrokerImage): boolean {
  const offset = request.currentMetadataOffset;
  // The broker must have replayed its own registration record, whose offset is the broker epoch.
  return offset >= broker.epoch && context.sessions.isCaughtUp(broker.id, offset);
}

/**
 * Returns true if every active broker has replayed this broker's controlled shutdown, and so no longer directs clients
 * to it.
 */
function othersHaveRead({ image, sessions }: DecisionContext, brokerId: number): boolean {
  const offset = sessions.controlledShutdownOffset(brokerId);
  for (const { id } of image.cluster.brokers.values()) {
    if (image.cluster.isActive(id) && sessions.metadataOffset(id) < offset) return false;
  }
  return true;
}

function transition(context: DecisionContext, broker: BrokerImage, next: BrokerState): MetadataRecord[] {
  const { id: brokerId, epoch: brokerEpoch } = broker;
  if (stateOf(broker) === next) return [];
  switch (next) {
    case 'UNFENCED':
      return [
        // Also clear the shutdown flag, in case the broker was fenced during a shutdown that it has since canceled.
        { type: 'brokerRegistrationChange', brokerId, brokerEpoch, fenced: false, inControlledShutdown: false },
        ...planMissingLeaders(context, brokerId),
      ];
    case 'CONTROLLED_SHUTDOWN':
      return [{ type: 'brokerRegistrationChange', brokerId, brokerEpoch, inControlledShutdown: true }];
    default:
      // A broker without leaderships skips CONTROLLED_SHUTDOWN. The flag distinguishes its shutdown from a failure.
      return fenceBroker(context, broker).map((record) =>
        next === 'SHUTDOWN_NOW' && record.type === 'brokerRegistrationChange'
          ? { ...record, inControlledShutdown: true }
          : record,
      );
  }
}

/**
 * Moves leadership away from replicas in cordoned directories. This runs on every heartbeat, because another replica
 * may have become able to lead since the last one.
 */
function uncordonedLeaders(
  context: DecisionContext,
  broker: BrokerImage,
  { cordonedLogDirs }: BrokerHeartbeatRequest,
): MetadataRecord[] {
  return planUncordonedLeaders(context, {
    broker,
    cordonedLogDirs: cordonedLogDirs ?? [],
    maxChanges: changesPerBatch,
  });
}

/** Returns the record that updates the broker's cordoned log directories (KIP-1066), if they changed. */
function cordon(broker: BrokerImage, request: BrokerHeartbeatRequest): MetadataRecord[] {
  const cordonedLogDirs = request.cordonedLogDirs?.filter(
    (id) => broker.logDirs.includes(id) || id === DirectoryId.ALL_CORDONED,
  );
  if (cordonedLogDirs === undefined || sameMembers(cordonedLogDirs, broker.cordonedLogDirs)) return [];
  return [{ type: 'brokerRegistrationChange', brokerId: broker.id, brokerEpoch: broker.epoch, cordonedLogDirs }];
}

/**
 * Returns the next batch of records for failed log directories (KIP-858). Their replicas leave the ISR and lose
 * leadership, and the directories leave the broker's registration. The broker keeps serving from its other directories.
 */
export function planDirectoriesOffline(
  context: DecisionContext,
  broker: BrokerImage,
  reported: readonly Uuid[],
): MetadataRecord[] {
  const offline = new Set(reported.filter((id) => broker.logDirs.includes(id)));
  if (offline.size === 0) return [];
  const { id: brokerId, epoch: brokerEpoch } = broker;
  const logDirs = broker.logDirs.filter((id) => !offline.has(id));
  const records: MetadataRecord[] = [];
  for (const topic of topicsOf(context, context.index.topicsOn(brokerId))) {
    for (const [partitionId, partition] of topic.partitions) {
      const directory = partition.directories[partition.replicas.indexOf(brokerId)];
      // Remove a replica that is marked as FULL from the ELR. The mark hides its real directory, so it may have been in
      // the failed directory and could be recreated empty.
      const unclean = directory === DirectoryId.FULL && partition.elr.includes(brokerId);
      const isCounted = partition.isr.includes(brokerId) || partition.leader === brokerId;
      if (!unclean && !(isCounted && directory !== undefined && offline.has(directory))) continue;
      const target = { isr: without(partition.isr, [brokerId]) };
      const change = planChange(context, { topic, partitionId, partition, target, leaving: brokerId, unclean });
      if (change !== undefined) records.push(change);
      if (records.length === changesPerBatch) return records;
    }
  }
  // Remove the directory from the registration last. If only some records commit, the next controller still sees the
  // directory and handles its remaining replicas.
  return [...records, { type: 'brokerRegistrationChange', brokerId, brokerEpoch, logDirs }];
}
