import { SeededRandom, type Uuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { defaultBackoff } from '../../cluster/core/backoff.ts';
import type { Assignment } from './assignment.ts';
import { ConsumerMember, type ConsumerMemberEffect, type ConsumerMemberInput } from './consumer-member.ts';

const topicId: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';

class Harness {
  now = 0;
  readonly #member: ConsumerMember;

  constructor(baseMs = defaultBackoff.baseMs, instanceId: string | null = null) {
    this.#member = new ConsumerMember({
      groupId: 'g',
      memberId: 'MMMMMMMMMMMMMMMMMMMMMQ',
      instanceId,
      rackId: null,
      serverAssignor: null,
      rebalanceTimeoutMs: 300_000,
      backoff: { ...defaultBackoff, baseMs },
      random: new SeededRandom(1),
    });
  }

  step(input: ConsumerMemberInput): string {
    const out: ConsumerMemberEffect[] = [];
    this.#member.step(input, this.now, out);
    return out.map(describeEffect).join('; ');
  }

  wait(): string {
    this.now = this.#member.nextDeadline();
    return this.step({ kind: 'tick' });
  }

  respond(memberEpoch: number, partitions?: number[]): string {
    const assignment = partitions === undefined ? null : { topicPartitions: [{ topicId, partitions }] };
    return this.#heartbeatResponse({ errorCode: ErrorCode.NONE, memberEpoch, assignment });
  }

  rejected(errorCode: number): string {
    return this.#heartbeatResponse({ errorCode, memberEpoch: 0, assignment: null });
  }

  #heartbeatResponse(response: { errorCode: number; memberEpoch: number; assignment: Assigned }): string {
    const rest = { throttleTimeMs: 0, errorMessage: null, memberId: null, heartbeatIntervalMs: 5000 };
    return this.step({ kind: 'heartbeatResponse', response: { ...rest, ...response } });
  }
}

type Assigned = { topicPartitions: { topicId: Uuid; partitions: number[] }[] } | null;

function describeEffect(effect: ConsumerMemberEffect): string {
  const list = (partitions: Assignment): string =>
    Array.from(partitions, ([topic, of]) => `${topic}:${of.join()}`).join(' ');
  switch (effect.kind) {
    case 'heartbeat': {
      const { memberEpoch, topicPartitions, subscribedTopicNames = null } = effect.request;
      const owned = topicPartitions?.map(({ partitions }) => partitions.join()).join() ?? 'same';
      const wants = subscribedTopicNames === null ? '' : ` wants(${subscribedTopicNames.join()})`;
      return `heartbeat@${memberEpoch} owns(${owned})${wants}`;
    }
    case 'revoke':
    case 'lose':
    case 'own':
      return `${effect.kind} ${list(effect.partitions)}`;
    case 'identify':
      return `epoch ${effect.epoch}`;
    case 'end':
      return `end ${effect.errorCode}`;
    default:
      return effect.kind;
  }
}

function joined(): Harness {
  const harness = new Harness();
  harness.step({ kind: 'topicNames', topics: new Map([[topicId, 'a']]) });
  expect(harness.step({ kind: 'subscribed', topics: ['a'] })).toBe('heartbeat@0 owns() wants(a)');
  expect(harness.respond(1, [0, 1])).toBe('epoch 1; own a:0,1; heartbeat@1 owns(0,1)');
  expect(harness.respond(1)).toBe('');
  return harness;
}

test('a member acknowledges an assignment immediately and omits it from later heartbeats', () => {
  const harness = joined();
  expect(harness.wait()).toBe('heartbeat@1 owns(same)');
  expect(harness.now).toBe(5000);
});

test('a member keeps sending heartbeats during a revocation and acknowledges it only when complete', () => {
  const harness = joined();
  harness.wait();
  expect(harness.respond(1, [0])).toBe('revoke a:1');
  expect(harness.wait()).toBe('heartbeat@1 owns(same)');
  expect(harness.respond(1)).toBe('');
  expect(harness.step({ kind: 'revoked' })).toBe('heartbeat@1 owns(0)');
  expect(harness.respond(2)).toBe('epoch 2');
});

test('a member treats a partition as lost if the assignment of a later epoch omits it', () => {
  const harness = joined();
  harness.wait();
  expect(harness.respond(3, [0])).toBe('epoch 3; lose a:1; heartbeat@3 owns(0)');
});

test('a member sends a full heartbeat after a heartbeat gets no response', () => {
  const harness = joined();
  harness.wait();
  expect(harness.step({ kind: 'noResponse' })).toBe('findCoordinator');
  expect(harness.wait()).toBe('heartbeat@1 owns(0,1) wants(a)');
});

test('a fenced member loses its partitions and rejoins with epoch 0', () => {
  const harness = joined();
  harness.wait();
  expect(harness.rejected(ErrorCode.FENCED_MEMBER_EPOCH)).toBe('lose a:0,1');
  expect(harness.wait()).toBe('heartbeat@0 owns() wants(a)');
});

test('a member rejoins a deleted group, and stops only if the join is rejected too', () => {
  const harness = joined();
  harness.wait();
  expect(harness.rejected(ErrorCode.GROUP_ID_NOT_FOUND)).toBe('lose a:0,1');
  expect(harness.wait()).toBe('heartbeat@0 owns() wants(a)');
  expect(harness.rejected(ErrorCode.GROUP_ID_NOT_FOUND)).toMatch(/^end/);
});

test('a member defers an assignment until it has resolved the topic ID to a name', () => {
  const harness = new Harness();
  harness.step({ kind: 'subscribed', topics: ['a'] });
  expect(harness.respond(1, [0])).toBe('epoch 1; resolveTopicIds');
  expect(harness.step({ kind: 'topicNames', topics: new Map([[topicId, 'a']]) })).toBe('own a:0; heartbeat@1 owns(0)');
});

test('close revokes all partitions, then leaves the group immediately', () => {
  const harness = joined();
  expect(harness.step({ kind: 'closed' })).toBe('revoke a:0,1');
  expect(harness.step({ kind: 'revoked' })).toBe('heartbeat@-1 owns(same)');
  expect(harness.respond(-1)).toBe('end 0');
});

test('a member that is closed during a heartbeat leaves as soon as the response arrives', () => {
  const harness = joined();
  harness.wait();
  harness.step({ kind: 'closed' });
  expect(harness.step({ kind: 'revoked' })).toBe('');
  expect(harness.respond(1)).toBe('heartbeat@-1 owns(same)');
});

test('a member with a short first backoff retries soon while its coordinator loads', () => {
  const harness = new Harness(10);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.rejected(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  expect(harness.wait()).toBe('heartbeat@0 owns() wants(a)');
  expect(harness.now).toBeLessThanOrEqual(12);
});

test.each([
  ['NOT_COORDINATOR', 'findCoordinator'],
  ['COORDINATOR_NOT_AVAILABLE', 'findCoordinator'],
  ['UNRELEASED_INSTANCE_ID', ''],
  ['COORDINATOR_LOAD_IN_PROGRESS', ''],
] as const)('a member keeps its partitions after %s, and sends its full state', (error, effects) => {
  const harness = joined();
  harness.wait();
  expect([harness.rejected(ErrorCode[error]), harness.wait()]).toEqual([effects, 'heartbeat@1 owns(0,1) wants(a)']);
});

test('after a fatal error, a member loses its partitions and accepts no more', () => {
  const harness = joined();
  harness.wait();
  expect(harness.rejected(ErrorCode.FENCED_INSTANCE_ID)).toBe(`lose a:0,1; end ${ErrorCode.FENCED_INSTANCE_ID}`);
  expect([harness.respond(2, [0]), harness.wait(), harness.now]).toEqual(['', '', Infinity]);
});

test('a member that is fenced during a revocation drops its target assignment', () => {
  const harness = joined();
  harness.wait();
  harness.respond(1, [0, 2]);
  harness.wait();
  expect([harness.rejected(ErrorCode.UNKNOWN_MEMBER_ID), harness.step({ kind: 'closed' })]).toEqual([
    'lose a:0,1',
    'end 0',
  ]);
});

test('a member without topics does not join, but stays once it has joined', () => {
  const idle = new Harness();
  expect([idle.wait(), idle.now, idle.step({ kind: 'closed' })]).toEqual(['', Infinity, 'end 0']);
  expect(joined().step({ kind: 'subscribed', topics: [] })).toBe('heartbeat@1 owns(0,1) wants()');
});

test('a closing member stays in the group until its partitions are revoked', () => {
  const harness = joined();
  harness.step({ kind: 'closed' });
  expect([harness.wait(), harness.respond(1)]).toEqual(['heartbeat@1 owns(same)', '']);
  harness.step({ kind: 'revoked' });
  expect(harness.step({ kind: 'noResponse' })).toBe('end 0');
});

test('a static member leaves with the epoch that keeps its assignment', () => {
  const harness = new Harness(10, 'instance');
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.respond(1);
  expect(harness.step({ kind: 'closed' })).toBe('heartbeat@-2 owns(same)');
});
