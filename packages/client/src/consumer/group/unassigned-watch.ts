/**
 * Watches the group while this member has no partitions. It logs why the consumer receives nothing, and decides when a
 * `stopAtEnd` consumer can stop.
 *
 * An empty assignment alone is no reason to stop. The partitions may belong to a crashed member whose session has not
 * timed out yet, so the consumer stops only once the group has committed their end offsets.
 */
import type { Millis } from '@tidelog/base';
import { Admin } from '../../admin/admin.ts';
import type { MemberDescription } from '../../admin/groups.ts';
import { flattenPartitions, type ByPartition } from '../../admin/partitions.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { AssignedPartitions } from '../assigned-partitions.ts';
import type { GroupMembership } from './group-membership.ts';
import type { ConsumerOptions } from '../options.ts';
import type { Subscription } from '../subscription.ts';

export interface UnassignedWatchOptions {
  readonly cluster: Cluster;
  readonly groupId: string;
  readonly options: ConsumerOptions;
  readonly buffers: AssignedPartitions;
  readonly subscription: Subscription;
  readonly membership: GroupMembership;
}

export const unassignedCheckMs: Millis = 1000;
/** Exceeds an ordinary handover, which takes a heartbeat interval of 5 seconds for each of the two members. */
const checksBeforeWarning = 15;

export class UnassignedWatch {
  readonly #options: UnassignedWatchOptions;
  readonly #admin: Admin;
  #checks = 0;
  /** The check at which the group is described next. The interval doubles until there is something to report. */
  #explainsAt = checksBeforeWarning;
  /** The end offsets when the member first waited for the others. */
  #ends: ByPartition<number> | undefined;
  #isGroupAtEnd = false;

  constructor(options: UnassignedWatchOptions) {
    this.#options = options;
    this.#admin = new Admin(options.cluster);
  }

  /** True if `stopAtEnd` is set and other members have processed all partitions. */
  get isGroupAtEnd(): boolean {
    return this.#isGroupAtEnd;
  }

  /** Call this every `unassignedCheckMs`. It sends requests only while the member has no partitions. */
  async check(): Promise<void> {
    const { cluster, groupId, options, buffers, membership } = this.#options;
    if (buffers.all.length > 0 || membership.session === undefined) {
      this.#checks = 0;
      this.#explainsAt = checksBeforeWarning;
      this.#isGroupAtEnd = false;
      return;
    }
    try {
      if (++this.#checks >= this.#explainsAt && !this.#isGroupAtEnd) await this.#explain();
      if (options.stopAtEnd !== true || this.#isGroupAtEnd) return;
      this.#isGroupAtEnd = await this.#haveOthersFinished();
      buffers.filled.wake();
    } catch (error) {
      cluster.logger.debug({ group: groupId, err: error }, 'cannot check the other members of the group');
    }
  }

  async #explain(): Promise<void> {
    const { cluster, groupId, buffers, subscription, membership } = this.#options;
    this.#explainsAt *= 2;
    if (subscription.topicsOf(cluster).length === 0) return;
    const { members } = await this.#admin.describeGroup(groupId);
    const others = members.filter(({ memberId }) => memberId !== membership.metadata?.memberId);
    // Before a classic member has joined, it cannot tell which of the members it is.
    const isAlone = others.length < (membership.metadata === undefined ? 2 : 1);
    if (isAlone || buffers.all.length > 0) return;
    this.#explainsAt = Infinity;
    cluster.logger.warn(
      { group: groupId, members: members.slice(0, 10).map(({ clientId, host }) => `${clientId} at ${host}`) },
      'waiting for partitions, which other members of the group hold. ' +
        'A member that was stopped without close() holds its partitions until its session times out',
    );
  }

  async #haveOthersFinished(): Promise<boolean> {
    const { cluster, groupId, options, subscription, membership } = this.#options;
    const topics = subscription.topicsOf(cluster);
    if (topics.length === 0) return true;
    const { metadata } = membership;
    if (metadata === undefined) return false;
    const isOtherOwner = ({ memberId, assignment }: MemberDescription): boolean =>
      memberId !== metadata.memberId && Object.keys(assignment).length > 0;
    if (!(await this.#admin.describeGroup(groupId)).members.some(isOtherOwner)) return false;
    const list = (spec: 'earliest' | 'latest'): Promise<ByPartition<number>> => {
      const { isolation = 'read_committed' } = options;
      return this.#admin.listOffsets(Object.fromEntries(topics.map((name) => [name, spec])), { isolation });
    };
    this.#ends ??= await list('latest');
    const [starts, committed] = await Promise.all([list('earliest'), this.#admin.committedOffsets(groupId)]);
    return flattenPartitions(this.#ends).every(({ topic, partition, value: end }) => {
      return Math.max(starts[topic]?.[partition] ?? 0, committed[topic]?.[partition] ?? 0) >= end;
    });
  }
}
