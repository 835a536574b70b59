/** Simulates named KIP-848 consumers in tests. Each accepts its assignment and reports it in its next heartbeat. */
import { ErrorCode } from '@tidelog/protocol';
import type { ConsumerHeartbeatResponse } from '../group/core/modern/heartbeat-responses.ts';
import { codeOf, type TestRequest, type GroupHarness } from './group-harness.ts';

export interface Subscription {
  readonly topics?: readonly string[];
  readonly regex?: string;
  readonly assignor?: string;
  readonly instanceId?: string;
  readonly rackId?: string;
}

export class TestConsumer {
  readonly name: string;
  memberId: string;
  epoch = 0;
  /** The heartbeat interval from the last response. */
  heartbeatIntervalMs = 0;
  /** The owned partitions, each as `<topic ID>/<partition>`. */
  owned: ReadonlySet<string> = new Set();
  subscription: Subscription;

  constructor(name: string, subscription: Subscription) {
    this.name = name;
    this.memberId = name;
    this.subscription = subscription;
  }

  /** Returns this consumer's heartbeat fields with a different epoch or different owned partitions. */
  at(epoch: number, owned: HeartbeatState['owned'] = this.owned): HeartbeatState {
    const { memberId, subscription } = this;
    return { memberId, epoch, owned, subscription };
  }
}

/** The consumer state from which a heartbeat request is built. */
interface HeartbeatState extends Pick<TestConsumer, 'memberId' | 'epoch' | 'subscription'> {
  /** The owned partitions, or null to omit them from the request. */
  readonly owned: ReadonlySet<string> | null;
}

export class ConsumerMembers {
  readonly harness: GroupHarness;
  readonly groupId: string;
  readonly consumers = new Map<string, TestConsumer>();
  /** Returns true if the consumers are authorized to describe the topic. */
  canDescribe = (_topic: string): boolean => true;
  readsFinishedRanges = false;

  constructor(harness: GroupHarness, groupId = 'g') {
    this.harness = harness;
    this.groupId = groupId;
  }

  join(name: string, subscription: Subscription = { topics: ['t'] }): string {
    const consumer = this.consumers.get(name) ?? new TestConsumer(name, subscription);
    consumer.subscription = subscription;
    consumer.epoch = 0;
    consumer.owned = new Set();
    this.consumers.set(name, consumer);
    return this.#applyResponse(consumer, this.send(consumer, { isFull: true }));
  }

  /**
   * Sends a heartbeat with the owned partitions and applies the assignment in the response. A full heartbeat, as sent
   * after a lost response, includes all fields and always receives the assignment.
   */
  heartbeat(name: string, { isFull = false }: { isFull?: boolean } = {}): string {
    const consumer = this.#consumer(name);
    return this.#applyResponse(consumer, this.send(consumer, { isFull }));
  }

  leave(name: string, epoch = -1): string {
    const consumer = this.#consumer(name);
    const { response } = this.send(consumer.at(epoch), { isFull: false });
    if (epoch === -1) this.consumers.delete(name);
    return codeOf(response);
  }

  /** Sends a heartbeat for every consumer once per second, for `rounds` seconds. */
  settle(rounds = 20): void {
    for (let i = 0; i < rounds; i++) {
      this.harness.wait(1000);
      for (const name of this.consumers.keys()) this.heartbeat(name);
    }
  }

  send(consumer: HeartbeatState, { isFull }: { isFull: boolean }): TestRequest<ConsumerHeartbeatResponse> {
    const { memberId, epoch, owned, subscription } = consumer;
    const { topics, regex, assignor, instanceId, rackId } = subscription;
    const byTopic = new Map<string, number[]>();
    for (const entry of owned ?? []) {
      const [topicId = '', partition] = entry.split('/');
      byTopic.set(topicId, [...(byTopic.get(topicId) ?? []), Number(partition)]);
    }
    const request = {
      groupId: this.groupId,
      memberId,
      memberEpoch: epoch,
      readsFinishedRanges: this.readsFinishedRanges,
      instanceId: instanceId ?? null,
      rackId: isFull ? (rackId ?? null) : null,
      rebalanceTimeoutMs: isFull ? 30_000 : -1,
      subscribedTopicNames: isFull ? [...(topics ?? [])] : null,
      subscribedTopicRegex: isFull ? (regex ?? null) : null,
      serverAssignor: isFull ? (assignor ?? null) : null,
      topicPartitions:
        owned === null ? null : Array.from(byTopic, ([topicId, partitions]) => ({ topicId, partitions })),
    };
    const client = { clientId: 'c', clientHost: '/h' };
    const { canDescribe } = this;
    return this.harness.request((to) => ({
      type: 'consumerHeartbeat',
      to,
      request,
      apiVersion: 1,
      client,
      canDescribe,
      uuid: 'u',
    }));
  }

  /** Maps each partition to the consumers that believe they own it. */
  owners(): Map<string, string[]> {
    const owners = new Map<string, string[]>();
    for (const { name, owned } of this.consumers.values()) {
      for (const entry of owned) owners.set(entry, [...(owners.get(entry) ?? []), name]);
    }
    return owners;
  }

  counts(): Record<string, number> {
    return Object.fromEntries(Array.from(this.consumers.values(), ({ name, owned }) => [name, owned.size]));
  }

  get state(): string {
    return this.harness.core.groups.get(this.groupId)?.state ?? 'none';
  }

  #applyResponse(consumer: TestConsumer, { response }: TestRequest<ConsumerHeartbeatResponse>): string {
    if (response === undefined || response.errorCode !== ErrorCode.NONE) return codeOf(response);
    consumer.epoch = response.memberEpoch;
    consumer.heartbeatIntervalMs = response.heartbeatIntervalMs;
    consumer.memberId = response.memberId ?? consumer.memberId;
    const { assignment } = response;
    if (assignment !== null && assignment !== undefined) {
      consumer.owned = new Set(
        assignment.topicPartitions.flatMap(({ topicId, partitions }) => partitions.map((p) => `${topicId}/${p}`)),
      );
    }
    return `epoch ${response.memberEpoch}${(assignment ?? null) === null ? '' : `, has ${consumer.owned.size}`}`;
  }

  #consumer(name: string): TestConsumer {
    return this.consumers.get(name) ?? new TestConsumer(name, {});
  }
}
