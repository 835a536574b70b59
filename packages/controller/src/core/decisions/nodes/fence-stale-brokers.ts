/** Fences brokers whose session has expired. They leave every ISR and lead no partitions until they are unfenced. */
import type { BrokerImage, MetadataRecord } from '@tidelog/metadata';
import type { ExpiryCause } from '../../broker-sessions.ts';
import { changesPerBatch, type DecisionContext } from '../../decision.ts';
import { planBrokerLeaving } from '../../partition-changes.ts';

/** Returns the records that fence a broker, or none if it is already fenced. */
export function fenceBroker(context: DecisionContext, broker: BrokerImage): MetadataRecord[] {
  return broker.fenced ? [] : [...planBrokerLeaving(context, { brokerId: broker.id }), fencing(broker)];
}

export interface StaleBroker {
  readonly brokerId: number;
  /** Explains the fencing to the operator. */
  readonly reason: string;
  readonly records: readonly MetadataRecord[];
  /** True if more batches are needed. The session stays expired until the last batch fences the broker. */
  readonly unfinished: boolean;
}

const reasons: Readonly<Record<ExpiryCause, string>> = {
  sessionTimeout: 'it sent no heartbeat within broker.session.timeout.ms',
  connectionLost: 'its heartbeat connection closed, it did not reconnect, and its listeners are unreachable',
  connectionRefused: 'it has no heartbeat connection and its listeners refuse connections',
  noContactAfterFailover: 'it did not connect to the new active controller',
  restarted: 'it has restarted and is registering again',
  staleMetadata: 'it is not applying the metadata log (self.healing.timeout.ms)',
};

/**
 * Returns the next batch of records that fence the first unfenced broker with an expired session. Each batch is
 * computed from the current partition state, so it reflects any changes since the previous batch. Only the last batch
 * marks the broker as fenced. Brokers are fenced one at a time, because fencing one broker changes which leaders can be
 * elected for the next.
 */
export function decideFenceStaleBroker(context: DecisionContext): StaleBroker | undefined {
  for (const brokerId of context.sessions.expired(context.now)) {
    const broker = context.image.cluster.broker(brokerId);
    if (broker === undefined || broker.fenced) {
      context.sessions.remove(brokerId);
      continue;
    }
    const leaving = planBrokerLeaving(context, { brokerId, maxChanges: changesPerBatch });
    const unfinished = leaving.length === changesPerBatch;
    const records = unfinished ? leaving : [...leaving, fencing(broker)];
    context.sessions.leadershipsTaken(brokerId, context.nextOffset + records.length - 1);
    const reason = reasons[context.sessions.expiryCause(brokerId)];
    if (!unfinished) {
      context.sessions.remove(brokerId);
      context.sessions.health.onSessionExpired(broker);
    }
    return { brokerId, reason, records, unfinished };
  }
  return undefined;
}

/**
 * Returns true if a session has expired and the fault is more likely the controller's than the broker's, because
 * brokers in several failure domains are silent at once. A successor that has never heard from the same brokers fences
 * them, unless it hears from no broker outside its own domains either.
 */
export function isControllerIsolated({ image, sessions, now }: DecisionContext, nodeId: number): boolean {
  const expired = sessions.expired(now);
  if (expired.length === 0) return false;
  const others = [...image.cluster.brokers.values()].filter(({ id, fenced }) => id !== nodeId && !fenced);
  const silent = others.map(({ id }) => id).filter((id) => sessions.isSilent(id, now));
  const topology = sessions.health.topologyOf(image.cluster);
  const isAlone = topology.independentOf(nodeId, others).every(({ id }) => silent.includes(id));
  const suspects = isAlone ? silent : silent.filter((id) => sessions.metadataOffset(id) >= 0);
  return !topology.canFailTogether(suspects) && suspects.some((id) => expired.includes(id));
}

function fencing({ id, epoch }: BrokerImage): MetadataRecord {
  return { type: 'brokerRegistrationChange', brokerId: id, brokerEpoch: epoch, fenced: true };
}
