/**
 * Fuzz test of both group protocols. It sends requests with invalid IDs, epochs, timeouts and payloads while appends
 * fail and the coordinator fails over. The coordinator must not throw or loop, and must respond to every request.
 */
import { modelSeeds, SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { Requester } from '../../runtime/core/step-context.ts';
import { GroupHarness, idOf, type TestRequest } from '../../testing/group-harness.ts';
import type { GroupInput } from './group-inputs.ts';

const metadata = ['', '\0', '\0\x01', 'zz\0\0', '\0\0\0\0\0\x01\0\x01t\0\0\0\0'];
const epochs = [-3, -2, -1, 0, 0, 0, 1, 2, 3, 4, 5, 2_147_483_647];
const timeouts = [-2_147_483_648, -1, 0, 5000, 30_000, 2_147_483_647];
const client = { clientId: 'c', clientHost: '/h' };

class Fuzzer {
  readonly random: SeededRandom;
  readonly harness: GroupHarness;
  readonly sent: TestRequest<unknown>[] = [];
  /** The member IDs to send: two invalid ones, followed by those that the coordinator has issued. */
  readonly ids = ['', 'x'];
  #uuids = 0;

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    const migrationPolicy = this.pick(['bidirectional', 'upgrade', 'downgrade', 'disabled'] as const);
    const initialRebalanceDelayMs = this.pick([0, 3000]);
    this.harness = new GroupHarness({
      settings: {
        'group.consumer.migration.policy': migrationPolicy,
        'group.initial.rebalance.delay.ms': initialRebalanceDelayMs,
        'group.max.size': this.pick([3, 1000]),
        'offsets.retention.minutes': 5,
        'group.consumer.assignment.interval.ms': this.pick([0, 1000]),
      },
    });
    this.harness.createTopic('t', 6);
  }

  pick<T>(of: readonly T[]): T {
    return of[this.random.below(of.length)] as T;
  }

  step(): void {
    const { harness, random } = this;
    const dice = random.below(100);
    if (dice < 80) this.sendRequest();
    else if (dice < 83) harness.failOver();
    else if (dice < 86) harness.holds = true;
    else if (dice < 90) this.release();
    else harness.wait(this.pick([0, 1, 1000, 5000, 20_000, 70_000]));
  }

  release(): void {
    this.harness.holds = false;
    if (this.random.below(2) === 0) this.harness.commit();
    else this.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  sendRequest(): void {
    const sent = this.harness.request<{ memberId?: string | null }>((to) => this.#input(to));
    this.sent.push(sent);
    const memberId = sent.response?.memberId ?? '';
    if (memberId !== '') this.ids.push(memberId);
  }

  #input(to: Requester): GroupInput {
    const groupId = this.pick(['g', 'g', 'h']);
    const memberId = this.pick(this.ids.slice(-8));
    const groupInstanceId = this.pick([null, null, 'A', 'B']);
    const member = { groupId, memberId, groupInstanceId, generationId: this.pick(epochs) };
    switch (this.random.below(8)) {
      case 0:
      case 1:
        return this.#join(to, member);
      case 2: {
        const assignments = [{ memberId: this.pick(this.ids), assignment: Buffer.from(this.pick(metadata)) }];
        return {
          type: 'sync',
          to,
          request: { ...member, protocolType: null, protocolName: null, assignments, readsFinishedRanges: false },
        };
      }
      case 3:
        return { type: 'heartbeat', to, request: member };
      case 4:
        return this.pick<GroupInput>([
          { type: 'leave', to, groupId, members: [{ memberId, groupInstanceId, reason: null }] },
          { type: 'deleteGroup', to, groupId },
          { type: 'describeConsumer', to, groupId },
        ]);
      case 5:
        return this.#commit(to, member);
      default:
        return this.#heartbeat(to, member);
    }
  }

  #join(to: Requester, member: { groupId: string; memberId: string; groupInstanceId: string | null }): GroupInput {
    const protocols = ['other', 'range', 'range'].slice(this.random.below(4)).map((name) => {
      return { name, metadata: Buffer.from(this.pick(metadata)) };
    });
    const protocolType = this.pick(['consumer', 'consumer', 'connect', '']);
    const rebalanceTimeoutMs = this.pick(timeouts);
    const request = { ...member, sessionTimeoutMs: 10_000, rebalanceTimeoutMs, protocolType, protocols, reason: null };
    return { type: 'join', to, request, client, apiVersion: this.pick([2, 5, 9]), uuid: `${++this.#uuids}` };
  }

  #commit(to: Requester, member: { groupId: string; memberId: string; groupInstanceId: string | null }): GroupInput {
    const committed = { committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: null };
    const topics = [{ name: 't', topicId: idOf('t'), partitions: [{ partitionIndex: 0, ...committed }] }];
    const generationIdOrMemberEpoch = this.pick(epochs);
    return {
      type: 'commitOffsets',
      to,
      apiVersion: 9,
      ...member,
      generationIdOrMemberEpoch,
      retentionTimeMs: 5,
      topics,
    };
  }

  #heartbeat(to: Requester, { groupId, memberId }: { groupId: string; memberId: string }): GroupInput {
    const request = {
      groupId,
      memberId,
      memberEpoch: this.pick(epochs),
      instanceId: this.pick([null, null, 'A', 'B']),
      rackId: this.pick([null, 'r']),
      rebalanceTimeoutMs: this.pick(timeouts),
      subscribedTopicNames: this.pick([null, [], ['t'], ['u', 'u', 't']]),
      subscribedTopicRegex: this.pick([null, '', 't.*', '[']),
      serverAssignor: this.pick([null, 'range', '']),
      readsFinishedRanges: false,
      topicPartitions: this.pick([null, [], [], [{ topicId: idOf('t'), partitions: [0, 0, 9] }]]),
    };
    const apiVersion = this.pick([0, 1]);
    const uuid = `${++this.#uuids}`;
    return { type: 'consumerHeartbeat', to, request, apiVersion, client, canDescribe: () => true, uuid };
  }
}

test.each(modelSeeds(5))('the coordinator responds to every fuzzed request (seed %i)', (seed) => {
  const fuzzer = new Fuzzer(seed);
  for (let i = 0; i < 500; i++) fuzzer.step();
  fuzzer.harness.holds = false;
  fuzzer.harness.commit();
  fuzzer.harness.wait(400_000);
  expect(fuzzer.sent.filter(({ response }) => response === undefined)).toEqual([]);
});
