/**
 * A consumer's membership in its group, across sessions. Chooses the group protocol, and leaves the group while a
 * handler is stuck, as the Java client does after max.poll.interval.ms.
 *
 *   member ─(a handler is stuck)─▶ leaving ─▶ outside ─(no handler is stuck)─▶ member
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { KafkaError } from '../../kafka-error.ts';
import type { ConsumerGroupMetadata } from '../../producer/transaction-manager.ts';
import { ClassicSession } from './classic-session.ts';
import { ConsumerSession } from './consumer-session.ts';
import type { Session, SessionHost, SessionProgress } from './coordinator-channel.ts';
import { cooperativeSticky } from '../core/assignors/sticky.ts';
import type { Assignment } from '../core/assignment.ts';
import type { HandlerCalls } from '../handlers/handler-calls.ts';
import { defaultRebalanceTimeoutMs, type ConsumerOptions } from '../options.ts';
import type { Rebalancer } from './rebalancer.ts';
import type { Subscription } from '../subscription.ts';

export interface GroupMembershipOptions {
  readonly cluster: Cluster;
  readonly groupId: string;
  readonly consumerId: string;
  readonly options: ConsumerOptions;
  readonly subscription: Subscription;
  readonly rebalancer: Rebalancer;
  readonly handlers: HandlerCalls;
  /** Called when membership ends permanently. `error` is undefined after `close`. */
  readonly onEnd: (error?: unknown) => void;
}

export class GroupMembership {
  /** True once the coordinator has confirmed that it removes finished ranges when another client joins. */
  areRangesGuarded = false;
  readonly #options: GroupMembershipOptions;
  #state: 'member' | 'leaving' | 'outside' | 'closing' = 'outside';
  #session: Session | undefined;
  #metadata: ConsumerGroupMetadata | undefined;

  /** Starts joining the group. */
  constructor(options: GroupMembershipOptions) {
    this.#options = options;
    this.onStuckChanged();
  }

  /** The last member ID and epoch. They are kept after leaving, so that the coordinator rejects late commits. */
  get metadata(): ConsumerGroupMetadata | undefined {
    return this.#metadata;
  }

  /** Undefined while the consumer stays outside the group. */
  get session(): SessionProgress | undefined {
    return this.#session;
  }

  /** Sends the current subscription to the coordinator. */
  subscribe(): void {
    const { cluster, subscription } = this.#options;
    this.#session?.subscribe(subscription.topicsOf(cluster));
  }

  onMetadataUpdated(): void {
    this.#session?.refreshed();
    if (this.#options.subscription.hasPatterns) this.subscribe();
  }

  onStuckChanged(): void {
    const { cluster, groupId, options, handlers } = this.#options;
    if (this.#state === 'outside' && !handlers.isStuck) {
      this.#state = 'member';
      this.#open(options.protocol === 'classic' ? 'classic' : 'consumer');
    } else if (this.#state === 'member' && handlers.isStuck) {
      cluster.logger.warn({ group: groupId }, 'leaving the group until the stuck handler has finished');
      this.#state = 'leaving';
      this.#session?.close();
    }
  }

  /** Revokes all partitions and leaves the group, then calls `onEnd`. */
  close(): void {
    this.#state = 'closing';
    if (this.#session === undefined) this.#options.onEnd();
    else this.#session.close();
  }

  stop(): void {
    this.#state = 'closing';
    this.#session?.stop();
  }

  #open(protocol: 'consumer' | 'classic'): void {
    const { cluster, groupId, consumerId, options, rebalancer } = this.#options;
    const { instanceId = null, rack: rackId = null, rebalanceTimeoutMs = defaultRebalanceTimeoutMs } = options;
    const { assignors = [cooperativeSticky], sessionTimeoutMs = 45_000, heartbeatIntervalMs = 3000 } = options;
    const host: SessionHost = {
      cluster,
      groupId,
      instanceId,
      rackId,
      purpose: `group ${consumerId}`,
      rebalanceTimeoutMs,
      own: (partitions) => rebalancer.assign(partitions),
      revoke: (partitions) => {
        this.#checkForDeletion(partitions);
        return rebalancer.revoke(partitions);
      },
      lose: (partitions) => {
        this.#checkForDeletion(partitions);
        rebalancer.lose(partitions);
      },
      onIdentity: (metadata) => (this.#metadata = metadata),
      onRangesGuarded: () => (this.areRangesGuarded = true),
      onEnd: (error) => this.#onSessionEnded(protocol, error),
    };
    const classic = { assignors: options.rawAssignors ?? assignors, sessionTimeoutMs, heartbeatIntervalMs };
    this.#session = protocol === 'consumer' ? new ConsumerSession(host) : new ClassicSession(host, classic);
    this.subscribe();
  }

  /** The partitions may have been taken away because their topic was deleted, which no fetch will reveal anymore. */
  #checkForDeletion(partitions: Assignment): void {
    if (this.#state !== 'member') return;
    // After a failure, the periodic refresh notices the deletion.
    this.#options.cluster.metadata.refresh(partitions.keys()).catch(() => undefined);
  }

  #onSessionEnded(protocol: 'consumer' | 'classic', error: unknown): void {
    const { options, onEnd } = this.#options;
    const isTooNew = error instanceof KafkaError && error.code === 'UNSUPPORTED_VERSION';
    if (this.#state === 'member' && isTooNew && protocol === 'consumer' && options.protocol !== 'consumer') {
      // Fall back to the classic protocol, because the cluster does not support or has disabled KIP-848.
      this.#session?.stop();
      this.#open('classic');
    } else if (this.#state === 'leaving' && error === undefined) {
      this.#session?.stop();
      this.#session = undefined;
      this.#state = 'outside';
      this.onStuckChanged();
    } else onEnd(error);
  }
}
