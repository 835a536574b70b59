/**
 * Checks the rule by which a replaced broker deletes its old logs. That broker is still starting and cannot be
 * inspected, so the check uses the images of the other brokers. It does not rely on the partitions' `uncleanEpoch`.
 */
import { getOrCreate, type LogFields } from '@tidelog/base';
import { LeaderRecoveryState, type MetadataImage } from '@tidelog/metadata';
import type { SimNode } from '../cluster/sim-node.ts';
import { Violation } from '../violation.ts';
import type { Exempt } from './exemptions.ts';

export const deletionMessage = 'deleting the log of a replaced replica';

/** The fields of the log line with `deletionMessage`. */
interface Deletion {
  readonly topicId: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
}

export class ReplacedLogs {
  /** The offset of the newest image in which each broker counted as lost, until it has returned. */
  readonly #lostAt = new Map<number, number>();
  /** The leader epochs of the unclean elections, by partition. Accepting a loss in a log is such an election. */
  readonly #uncleanEpochs = new Map<string, Set<number>>();
  /** The leader epoch of each replica when its process last ended, by partition and node ID. */
  readonly #leftInEpoch = new Map<string, number>();
  /** The newest leader epoch of each partition in those images. */
  readonly #seenEpochs = new Map<string, number>();

  onImage({ offset, cluster, topics, balancer }: MetadataImage): void {
    for (const [id, lostAt] of this.#lostAt) if (offset > lostAt && cluster.isActive(id)) this.#lostAt.delete(id);
    for (const id of balancer.lostBrokers) this.#lostAt.set(id, Math.max(offset, this.#lostAt.get(id) ?? offset));
    for (const { id: topicId, partitions } of topics) {
      for (const [partition, { leaderEpoch, leaderRecoveryState }] of partitions) {
        const key = `${topicId}-${partition}`;
        this.#seenEpochs.set(key, Math.max(leaderEpoch, this.#seenEpochs.get(key) ?? -1));
        if (leaderRecoveryState !== LeaderRecoveryState.RECOVERING) continue;
        getOrCreate(this.#uncleanEpochs, key, () => new Set()).add(leaderEpoch);
      }
    }
  }

  onEnd({ id, node }: SimNode): void {
    for (const { topicId, partition, leaderEpoch } of node?.broker?.broker.replicas.all() ?? []) {
      this.#leftInEpoch.set(`${topicId}-${partition}:${id}`, leaderEpoch);
    }
  }

  /** Returns a violation if the broker had to keep the log. */
  check(brokerId: number, fields: LogFields, exempt: Exempt): Violation | undefined {
    const { topicId, partition, replicas, isr, leaderEpoch } = fields as unknown as Deletion;
    const key = `${topicId}-${partition}`;
    const violation = (reason: string): Violation =>
      new Violation('needed log deleted', `broker ${brokerId} deleted its log of ${key}, although ${reason}`);
    if (!this.#lostAt.has(brokerId)) {
      if (leaderEpoch <= (this.#seenEpochs.get(key) ?? -1)) return violation('it was not replaced');
      exempt('replacement in an unseen image');
    }
    if (isr.length < replicas.length) return violation(`only ${isr.join()} of ${replicas.join()} are in sync`);
    const leftInEpoch = this.#leftInEpoch.get(`${key}:${brokerId}`) ?? leaderEpoch;
    const missed = [...(this.#uncleanEpochs.get(key) ?? [])].find((one) => one > leftInEpoch && one <= leaderEpoch);
    return missed === undefined ? undefined : violation(`it missed the unclean election of epoch ${missed}`);
  }
}
