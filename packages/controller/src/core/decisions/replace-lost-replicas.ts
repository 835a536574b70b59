/**
 * Reassigns the replicas of a broker that has been offline for `replace.lost.replicas.after.ms` to other brokers. If
 * the broker returns, its unfinished reassignments are canceled.
 *
 *    [1 2 3], 3 offline ──after the delay──▶ [1 2 4 3], adding 4, removing 3 ──4 in sync──▶ [1 2 4]
 *                                                   └──3 returns──▶ [1 2 3]
 *
 * Three limits keep this from making an outage worse:
 *
 * - No replacement starts while more than one broker and more than 10% of all brokers are offline. That indicates a
 *   temporary rack, network or power failure, and the remaining brokers could not hold all the data.
 * - A partition never spans fewer racks than before.
 * - Concurrent reassignments, including manual ones, are limited to the number of active brokers.
 */
import { runSteps } from '@tidelog/base';
import type { MetadataRecord, PartitionImage, TopicImage } from '@tidelog/metadata';
import { isBrokerCordoned, takesReplicas } from '../cordoned-directories.ts';
import type { DecisionContext } from '../decision.ts';
import { without } from '../lists.ts';
import type { OfflineBrokers, Replacement } from '../offline-brokers.ts';
import { noLeader } from '../partition-change.ts';
import { topicsOf } from '../partition-changes.ts';
import { decideAlterPartitionReassignments } from './alter-partition-reassignments.ts';

export interface LostReplicas {
  readonly records: readonly MetadataRecord[];
  readonly begun: readonly Replacement[];
  /** A warning to log when the first replacements start. */
  readonly notice?: string | undefined;
}

export function decideReplaceLostReplicas(context: DecisionContext): LostReplicas {
  const { settings, index, now, sessions } = context;
  const { offlineBrokers } = sessions;
  const { cluster } = context.image;
  const offline = index.holders().filter((id) => !cluster.isActive(id));
  offlineBrokers.update(offline, now);
  const returned = cancelForReturnedBrokers(context, offlineBrokers);
  const serving = [...cluster.brokers.keys()].filter((id) => cluster.isActive(id));
  const maxOffline = Math.max(1, Math.floor((serving.length + offline.length) / 10));
  if (offline.length === 0 || offline.length > maxOffline) return { records: returned, begun: [] };
  const afterMs = settings.current['replace.lost.replicas.after.ms'];
  const lost = offlineBrokers.longerThan(afterMs < 0 ? Infinity : afterMs, now);
  const substitutes = new Substitutes(context);
  const begun: Replacement[] = [];
  const records: MetadataRecord[] = [...returned];
  let remainingSlots = serving.length - index.reassigning.total;
  for (const { topic, partitionId, partition, brokerId } of replicasOn(context, lost)) {
    if (remainingSlots <= 0) break;
    const substitute = substitutes.take(partition, brokerId);
    if (substitute === undefined) continue;
    const replicas = partition.replicas.map((id) => (id === brokerId ? substitute : id));
    records.push(...reassign(context, { topic: topic.name, partitionId, replicas }));
    begun.push({ topic: topic.name, partitionId, lost: brokerId });
    remainingSlots--;
  }
  const isFirst = begun.length > 0 && offlineBrokers.replacements.length === 0;
  offlineBrokers.began(begun);
  return { records, begun, notice: isFirst ? noticeOf(lost) : undefined };
}

function noticeOf(lost: readonly number[]): string {
  const brokers = `broker ${lost.join(' and ')}`;
  return (
    `${brokers} has been offline for longer than replace.lost.replicas.after.ms; reassigning its replicas to other ` +
    'brokers'
  );
}

/** Cancels this controller's unfinished replacements for brokers that are active again. */
function cancelForReturnedBrokers(context: DecisionContext, offlineBrokers: OfflineBrokers): MetadataRecord[] {
  const { cluster, topics } = context.image;
  const isMoving = ({ topic, partitionId, lost }: Replacement): boolean =>
    topics.get(topic)?.partitions.get(partitionId)?.removingReplicas.includes(lost) === true;
  offlineBrokers.forget((one) => !isMoving(one));
  const returned = offlineBrokers.replacements.filter(({ lost }) => cluster.isActive(lost));
  offlineBrokers.forget((one) => returned.includes(one));
  return returned.flatMap(({ topic, partitionId }) => reassign(context, { topic, partitionId, replicas: null }));
}

interface ReplicaTarget {
  readonly topic: string;
  readonly partitionId: number;
  readonly replicas: number[] | null;
}

function reassign(
  context: DecisionContext,
  { topic, partitionId, replicas }: ReplicaTarget,
): readonly MetadataRecord[] {
  const topics = [{ name: topic, partitions: [{ partitionIndex: partitionId, replicas }] }];
  const request = { timeoutMs: 0, allowReplicationFactorChange: false, topics };
  return runSteps(decideAlterPartitionReassignments(context, request)).records;
}

interface LostReplica {
  readonly topic: TopicImage;
  readonly partitionId: number;
  readonly partition: PartitionImage;
  readonly brokerId: number;
}

/** Yields at most one lost replica per partition, skipping partitions that have no leader or are being reassigned. */
function* replicasOn(context: DecisionContext, lost: readonly number[]): Generator<LostReplica> {
  const seen = new Set<PartitionImage>();
  for (const brokerId of lost) {
    for (const topic of topicsOf(context, context.index.topicsOn(brokerId))) {
      for (const [partitionId, partition] of topic.partitions) {
        const { replicas, leader, addingReplicas, removingReplicas } = partition;
        if (!replicas.includes(brokerId) || leader === noLeader) continue;
        if (addingReplicas.length > 0 || removingReplicas.length > 0 || seen.has(partition)) continue;
        seen.add(partition);
        yield { topic, partitionId, partition, brokerId };
      }
    }
  }
}

/**
 * Selects the broker that replaces a lost replica. Among the brokers that preserve the partition's rack diversity, it
 * picks the one with the fewest replicas.
 */
class Substitutes {
  readonly #context: DecisionContext;
  /** The number of replicas per candidate broker, including those assigned in this round. */
  readonly #loads: Map<number, number>;

  constructor(context: DecisionContext) {
    const { cluster } = context.image;
    this.#context = context;
    this.#loads = new Map(
      [...cluster.brokers.values()]
        .filter(
          (broker) =>
            cluster.isActive(broker.id) && takesReplicas(broker) && !isBrokerCordoned(context.image, broker.id),
        )
        .map(({ id }) => [id, context.index.replicasOn(id)]),
    );
  }

  take({ replicas }: PartitionImage, lost: number): number | undefined {
    const racks = without(replicas, [lost]).map((id) => this.#rackOf(id));
    const needsAnother = !racks.includes(this.#rackOf(lost));
    let best: number | undefined;
    let least = Infinity;
    for (const [id, load] of this.#loads) {
      if (load >= least || replicas.includes(id) || (needsAnother && racks.includes(this.#rackOf(id)))) continue;
      best = id;
      least = load;
    }
    if (best !== undefined) this.#loads.set(best, least + 1);
    return best;
  }

  /** Returns a broker's rack. A broker without a rack counts as its own rack. */
  #rackOf(id: number): string | number {
    return this.#context.image.cluster.broker(id)?.rack ?? id;
  }
}
