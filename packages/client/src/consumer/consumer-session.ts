/** Group membership with the consumer protocol (KIP-848). Executes the effects of the ConsumerMember state machine. */
import { Driver, randomUuid, type Millis } from '@tidelog/core';
import { ConsumerGroupHeartbeat } from '@tidelog/protocol';
import { ConsumerMember, type ConsumerMemberEffect, type ConsumerMemberInput } from './core/consumer-member.ts';
import { GroupLink, type Session, type SessionHost } from './group-link.ts';

const learnMs: Millis = 100;

export class ConsumerSession implements Session {
  readonly #host: SessionHost;
  readonly #link: GroupLink;
  readonly #driver: Driver<ConsumerMemberInput, ConsumerMemberEffect>;
  #topics: readonly string[] = [];
  #isLearning = false;

  constructor(host: SessionHost) {
    this.#host = host;
    this.#link = new GroupLink(host);
    const { groupId, instanceId, rackId, rebalanceTimeoutMs, cluster } = host;
    const { world } = cluster;
    const identity = { groupId, instanceId, rackId, rebalanceTimeoutMs, memberId: randomUuid(world.random) };
    this.#driver = new Driver({
      world,
      core: new ConsumerMember({ ...identity, serverAssignor: null, random: world.random }),
      tick: { kind: 'tick' },
      perform: (effects) => effects.forEach((effect) => this.#perform(effect)),
    });
  }

  get heardAt(): Millis {
    return this.#link.heardAt;
  }

  subscribe(topics: readonly string[]): void {
    this.#topics = topics;
    this.refreshed();
    this.#driver.submit({ kind: 'subscribed', topics });
  }

  refreshed(): void {
    const { topics } = this.#host.cluster.metadata.image;
    const names = new Map(Array.from(topics.values(), ({ topicId, name }) => [topicId, name]));
    this.#driver.submit({ kind: 'named', topics: names });
  }

  close(): void {
    this.#driver.submit({ kind: 'closed' });
  }

  stop(): void {
    this.#driver.stop();
    this.#link.abandon();
  }

  #perform(effect: ConsumerMemberEffect): void {
    const driver = this.#driver;
    switch (effect.kind) {
      case 'beat':
        return this.#link.ask(ConsumerGroupHeartbeat, effect.request, {
          onAnswer: (response) => driver.submit({ kind: 'beaten', response }),
          onSilence: () => driver.submit({ kind: 'unanswered' }),
        });
      case 'learnIds':
        return this.#learn();
      default:
        return this.#link.perform(effect, () => driver.submit({ kind: 'gaveUp' }));
    }
  }

  /**
   * Refreshes metadata to resolve the topic IDs in an assignment. The coordinator may know a new topic before other
   * brokers do, and the cache of an idle member may have evicted the topic.
   */
  #learn(): void {
    if (this.#isLearning) return;
    this.#isLearning = true;
    const { metadata, world } = this.#host.cluster;
    const learned = (): void => {
      this.#isLearning = false;
      this.refreshed();
    };
    world.timers.after(learnMs, () => void metadata.refresh(this.#topics).then(learned, learned));
  }
}
