/** Group membership with the classic protocol. Executes the effects of the ClassicMember state machine. */
import { Driver, type Millis, type Timer } from '@tidelog/base';
import { Heartbeat, JoinGroup, LeaveGroup, SyncGroup } from '@tidelog/protocol';
import { CoordinatorChannel, type Session, type SessionHost } from './coordinator-channel.ts';
import type { Assignor, PartitionCounts, RawAssignor } from '../core/assignors/assignor.ts';
import { ClassicMember, type ClassicMemberEffect, type ClassicMemberInput } from '../core/classic-member.ts';

export interface ClassicSessionOptions {
  readonly assignors: readonly (Assignor | RawAssignor)[];
  readonly sessionTimeoutMs: Millis;
  readonly heartbeatIntervalMs: Millis;
}

/** Added to the rebalance timeout for JoinGroup and SyncGroup, to allow time for the response to arrive. */
const graceMs: Millis = 5000;
/** The first and the longest interval at which the group leader checks whether a missing topic has been created. */
const missingTopicPoll = { firstMs: 250, longestMs: 5000 };

export class ClassicSession implements Session {
  readonly heartbeatIntervalMs: Millis;
  readonly #host: SessionHost;
  readonly #channel: CoordinatorChannel;
  readonly #driver: Driver<ClassicMemberInput, ClassicMemberEffect>;
  /** The topics that any member subscribes to. The group leader watches their partition counts. */
  #watched: readonly string[] = [];
  #pollTimer: Timer | undefined;
  #pollMs: Millis = missingTopicPoll.firstMs;

  constructor(host: SessionHost, options: ClassicSessionOptions) {
    this.heartbeatIntervalMs = options.heartbeatIntervalMs;
    this.#host = host;
    this.#channel = new CoordinatorChannel(host);
    const { groupId, instanceId, rackId, rebalanceTimeoutMs, cluster } = host;
    const { world } = cluster;
    const identity = { groupId, instanceId, rackId, rebalanceTimeoutMs };
    this.#driver = new Driver({
      world,
      core: new ClassicMember({ ...identity, ...options, random: world.random, backoff: cluster.backoff }),
      tick: { kind: 'tick' },
      perform: (effects) => effects.forEach((effect) => this.#perform(effect)),
    });
  }

  get lastResponseAt(): Millis {
    return this.#channel.lastResponseAt;
  }

  subscribe(topics: readonly string[]): void {
    this.#driver.submit({ kind: 'subscribed', topics });
  }

  refreshed(): void {
    if (this.#watched.length === 0) return;
    this.#driver.submit({ kind: 'topicsChanged', partitions: this.#counts() });
    this.#pollMissingTopics();
  }

  close(): void {
    this.#driver.submit({ kind: 'closed' });
  }

  stop(): void {
    this.#watched = [];
    this.#pollTimer?.cancel();
    this.#driver.stop();
    this.#channel.abandon();
  }

  #perform(effect: ClassicMemberEffect): void {
    const driver = this.#driver;
    const onNoResponse = (): void => driver.submit({ kind: 'noResponse' });
    const timeoutMs = this.#host.rebalanceTimeoutMs + graceMs;
    switch (effect.kind) {
      case 'join':
        return this.#channel.send(JoinGroup, effect.request, {
          onResponse: (response) => driver.submit({ kind: 'joined', response }),
          onNoResponse,
          timeoutMs,
        });
      case 'sync':
        return this.#channel.send(SyncGroup, effect.request, {
          onResponse: (response) => {
            if (response.guardsFinishedRanges) this.#host.onRangesGuarded?.();
            driver.submit({ kind: 'synced', response });
          },
          onNoResponse,
          timeoutMs,
        });
      case 'heartbeat':
        return this.#channel.send(Heartbeat, effect.request, {
          onResponse: (response) => driver.submit({ kind: 'heartbeatResponse', response }),
          onNoResponse,
        });
      case 'leave':
        return this.#channel.send(LeaveGroup, effect.request, {
          onResponse: (response) => driver.submit({ kind: 'left', response }),
          onNoResponse,
        });
      case 'fail':
        return this.#host.onEnd(effect.error);
      case 'abandon':
        return this.#channel.abandon();
      case 'fetchMetadata':
        return this.#fetchMetadata(effect.topics);
      case 'runAssignor':
        effect.assignor.assignRaw(effect.members, effect.topics).then(
          (assignments) => driver.submit({ kind: 'assignorResult', assignments }),
          (error: unknown) => this.#host.onEnd(error),
        );
        return;
      default:
        return this.#channel.perform(effect, () => driver.submit({ kind: 'revoked' }));
    }
  }

  #fetchMetadata(topics: readonly string[]): void {
    this.#watched = topics;
    const driver = this.#driver;
    this.#host.cluster.metadata.refresh(topics).then(
      () => driver.submit({ kind: 'metadataFetched', partitions: this.#counts() }),
      () => driver.submit({ kind: 'noResponse' }),
    );
  }

  /**
   * Refreshes the metadata of watched topics until they exist. The classic coordinator does not track topics, and no
   * member fetches from a missing one, so the group would otherwise notice a new topic only after metadata.max.age.ms.
   */
  #pollMissingTopics(): void {
    if (this.#pollTimer !== undefined) return;
    const { metadata, world } = this.#host.cluster;
    const missing = this.#watched.filter((name) => metadata.topic(name) === undefined);
    if (missing.length === 0) {
      this.#pollMs = missingTopicPoll.firstMs;
      return;
    }
    const again = (): void => {
      this.#pollTimer = undefined;
      this.#pollMissingTopics();
    };
    this.#pollTimer = world.timers.after(this.#pollMs, () => void metadata.refresh(missing).then(again, again));
    this.#pollMs = Math.min(2 * this.#pollMs, missingTopicPoll.longestMs);
  }

  #counts(): PartitionCounts {
    const { metadata } = this.#host.cluster;
    return new Map(this.#watched.map((name) => [name, metadata.topic(name)?.partitions.length ?? 0]));
  }
}
