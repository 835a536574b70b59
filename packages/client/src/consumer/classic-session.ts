/** Group membership with the classic protocol. Executes the effects of the ClassicMember state machine. */
import { Driver, type Millis } from '@tidelog/core';
import { Heartbeat, JoinGroup, LeaveGroup, SyncGroup } from '@tidelog/protocol';
import type { Assignor, RawAssignor, PartitionCounts } from './core/assignors/assignor.ts';
import { ClassicMember, type ClassicMemberEffect, type ClassicMemberInput } from './core/classic-member.ts';
import { GroupLink, type Session, type SessionHost } from './group-link.ts';

export interface ClassicSessionOptions {
  readonly assignors: readonly (Assignor | RawAssignor)[];
  readonly sessionTimeoutMs: Millis;
  readonly heartbeatIntervalMs: Millis;
}

/** Added to the rebalance timeout for JoinGroup and SyncGroup, to allow time for the response to arrive. */
const graceMs: Millis = 5000;

export class ClassicSession implements Session {
  readonly #host: SessionHost;
  readonly #link: GroupLink;
  readonly #driver: Driver<ClassicMemberInput, ClassicMemberEffect>;
  /** The topics that any member subscribes to. The group leader watches their partition counts. */
  #watched: readonly string[] = [];

  constructor(host: SessionHost, options: ClassicSessionOptions) {
    this.#host = host;
    this.#link = new GroupLink(host);
    const { groupId, instanceId, rackId, rebalanceTimeoutMs, cluster } = host;
    const { world } = cluster;
    const identity = { groupId, instanceId, rackId, rebalanceTimeoutMs };
    this.#driver = new Driver({
      world,
      core: new ClassicMember({ ...identity, ...options, random: world.random }),
      tick: { kind: 'tick' },
      perform: (effects) => effects.forEach((effect) => this.#perform(effect)),
    });
  }

  get heardAt(): Millis {
    return this.#link.heardAt;
  }

  subscribe(topics: readonly string[]): void {
    this.#driver.submit({ kind: 'subscribed', topics });
  }

  refreshed(): void {
    if (this.#watched.length === 0) return;
    this.#driver.submit({ kind: 'topicsChanged', partitions: this.#counts() });
  }

  close(): void {
    this.#driver.submit({ kind: 'closed' });
  }

  stop(): void {
    this.#driver.stop();
    this.#link.abandon();
  }

  #perform(effect: ClassicMemberEffect): void {
    const driver = this.#driver;
    const onSilence = (): void => driver.submit({ kind: 'unanswered' });
    const timeoutMs = this.#host.rebalanceTimeoutMs + graceMs;
    switch (effect.kind) {
      case 'join':
        return this.#link.ask(JoinGroup, effect.request, {
          onAnswer: (response) => driver.submit({ kind: 'joined', response }),
          onSilence,
          timeoutMs,
        });
      case 'sync':
        return this.#link.ask(SyncGroup, effect.request, {
          onAnswer: (response) => driver.submit({ kind: 'synced', response }),
          onSilence,
          timeoutMs,
        });
      case 'beat':
        return this.#link.ask(Heartbeat, effect.request, {
          onAnswer: (response) => driver.submit({ kind: 'beaten', response }),
          onSilence,
        });
      case 'leave':
        return this.#link.ask(LeaveGroup, effect.request, {
          onAnswer: (response) => driver.submit({ kind: 'left', response }),
          onSilence,
        });
      case 'abandon':
        return this.#link.abandon();
      case 'learn':
        return this.#learn(effect.topics);
      case 'share':
        effect.assignor.assignRaw(effect.members, effect.topics).then(
          (shares) => driver.submit({ kind: 'shared', shares }),
          (error: unknown) => this.#host.onEnd(error),
        );
        return;
      default:
        return this.#link.perform(effect, () => driver.submit({ kind: 'gaveUp' }));
    }
  }

  #learn(topics: readonly string[]): void {
    this.#watched = topics;
    const driver = this.#driver;
    this.#host.cluster.metadata.refresh(topics).then(
      () => driver.submit({ kind: 'learned', partitions: this.#counts() }),
      () => driver.submit({ kind: 'unanswered' }),
    );
  }

  #counts(): PartitionCounts {
    const { metadata } = this.#host.cluster;
    return new Map(this.#watched.map((name) => [name, metadata.topic(name)?.partitions.length ?? 0]));
  }
}
