/**
 * Group membership with the consumer protocol (KIP-848), or in a share group. Executes the effects of the
 * ConsumerMember state machine.
 */
import { Driver, randomUuid, type Backoff, type Millis, type Uuid } from '@tidelog/base';
import { ConsumerGroupHeartbeat, ErrorCode, type ShareGroupHeartbeat } from '@tidelog/protocol';
import { CoordinatorChannel, type Session, type SessionHost } from './coordinator-channel.ts';
import { ConsumerMember, type ConsumerMemberEffect, type ConsumerMemberInput } from '../core/consumer-member.ts';

const resolveDelayMs: Millis = 100;

interface HeartbeatOptions {
  /** ShareGroupHeartbeat has the same response, and ignores the request fields that it does not have. */
  readonly api?: typeof ConsumerGroupHeartbeat | typeof ShareGroupHeartbeat;
  readonly memberId?: Uuid;
  readonly backoff?: Backoff;
}

export class ConsumerSession implements Session {
  readonly #api: NonNullable<HeartbeatOptions['api']>;
  readonly #host: SessionHost;
  readonly #channel: CoordinatorChannel;
  readonly #driver: Driver<ConsumerMemberInput, ConsumerMemberEffect>;
  #topics: readonly string[] = [];
  #isResolving = false;
  #heartbeatIntervalMs: Millis = 0;

  constructor(host: SessionHost, options: HeartbeatOptions = {}) {
    const { api = ConsumerGroupHeartbeat, memberId, backoff = host.cluster.backoff } = options;
    this.#api = api;
    this.#host = host;
    this.#channel = new CoordinatorChannel(host);
    const { groupId, instanceId, rackId, rebalanceTimeoutMs, cluster } = host;
    const { world } = cluster;
    const identity = {
      groupId,
      instanceId,
      rackId,
      rebalanceTimeoutMs,
      memberId: memberId ?? randomUuid(world.random),
    };
    this.#driver = new Driver({
      world,
      core: new ConsumerMember({ ...identity, serverAssignor: null, backoff, random: world.random }),
      tick: { kind: 'tick' },
      perform: (effects) => effects.forEach((effect) => this.#perform(effect)),
    });
  }

  get lastResponseAt(): Millis {
    return this.#channel.lastResponseAt;
  }

  get heartbeatIntervalMs(): Millis {
    return this.#heartbeatIntervalMs;
  }

  subscribe(topics: readonly string[]): void {
    this.#topics = topics;
    this.refreshed();
    this.#driver.submit({ kind: 'subscribed', topics });
  }

  refreshed(): void {
    const { topics } = this.#host.cluster.metadata.image;
    const names = new Map(Array.from(topics.values(), ({ topicId, name }) => [topicId, name]));
    this.#driver.submit({ kind: 'topicNames', topics: names });
  }

  close(): void {
    this.#driver.submit({ kind: 'closed' });
  }

  stop(): void {
    this.#driver.stop();
    this.#channel.abandon();
  }

  #perform(effect: ConsumerMemberEffect): void {
    const driver = this.#driver;
    switch (effect.kind) {
      case 'heartbeat':
        return this.#channel.send(this.#api, effect.request, {
          onResponse: (response) => {
            if (response.errorCode === ErrorCode.NONE) this.#heartbeatIntervalMs = response.heartbeatIntervalMs;
            if ('guardsFinishedRanges' in response && response.guardsFinishedRanges) this.#host.onRangesGuarded?.();
            driver.submit({ kind: 'heartbeatResponse', response });
          },
          onNoResponse: () => driver.submit({ kind: 'noResponse' }),
        });
      case 'resolveTopicIds':
        return this.#resolveTopicIds();
      default:
        return this.#channel.perform(effect, () => driver.submit({ kind: 'revoked' }));
    }
  }

  /**
   * Refreshes metadata to resolve the topic IDs in an assignment. An ID can be unknown because the coordinator learned
   * of a new topic before the other brokers did, or because this member was idle and its cache evicted the topic.
   */
  #resolveTopicIds(): void {
    if (this.#isResolving) return;
    this.#isResolving = true;
    const { metadata, world } = this.#host.cluster;
    const onResolved = (): void => {
      this.#isResolving = false;
      this.refreshed();
    };
    world.timers.after(resolveDelayMs, () => void metadata.refresh(this.#topics).then(onResolved, onResolved));
  }
}
