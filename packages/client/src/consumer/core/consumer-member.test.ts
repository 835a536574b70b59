import { SeededRandom, type Uuid } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { Assignment } from './assignment.ts';
import { ConsumerMember, type ConsumerMemberEffect, type ConsumerMemberInput } from './consumer-member.ts';

const topicId: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';

class Bench {
  now = 0;
  readonly #member = new ConsumerMember({
    groupId: 'g',
    memberId: 'MMMMMMMMMMMMMMMMMMMMMQ',
    instanceId: null,
    rackId: null,
    serverAssignor: null,
    rebalanceTimeoutMs: 300_000,
    random: new SeededRandom(1),
  });

  step(input: ConsumerMemberInput): string {
    const out: ConsumerMemberEffect[] = [];
    this.#member.step(input, this.now, out);
    return out.map(worded).join('; ');
  }

  wait(): string {
    this.now = this.#member.nextDeadline();
    return this.step({ kind: 'tick' });
  }

  told(memberEpoch: number, partitions?: number[]): string {
    const assignment = partitions === undefined ? null : { topicPartitions: [{ topicId, partitions }] };
    return this.#beaten({ errorCode: ErrorCode.NONE, memberEpoch, assignment });
  }

  rejected(errorCode: number): string {
    return this.#beaten({ errorCode, memberEpoch: 0, assignment: null });
  }

  #beaten(response: { errorCode: number; memberEpoch: number; assignment: Assigned }): string {
    const rest = { throttleTimeMs: 0, errorMessage: null, memberId: null, heartbeatIntervalMs: 5000 };
    return this.step({ kind: 'beaten', response: { ...rest, ...response } });
  }
}

type Assigned = { topicPartitions: { topicId: Uuid; partitions: number[] }[] } | null;

function worded(effect: ConsumerMemberEffect): string {
  const list = (partitions: Assignment): string =>
    Array.from(partitions, ([topic, of]) => `${topic}:${of.join()}`).join(' ');
  switch (effect.kind) {
    case 'beat': {
      const { memberEpoch, topicPartitions, subscribedTopicNames = null } = effect.request;
      const owned = topicPartitions?.map(({ partitions }) => partitions.join()).join() ?? 'same';
      const wants = subscribedTopicNames === null ? '' : ` wants(${subscribedTopicNames.join()})`;
      return `beat@${memberEpoch} owns(${owned})${wants}`;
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

function joined(): Bench {
  const bench = new Bench();
  bench.step({ kind: 'named', topics: new Map([[topicId, 'a']]) });
  expect(bench.step({ kind: 'subscribed', topics: ['a'] })).toBe('beat@0 owns() wants(a)');
  expect(bench.told(1, [0, 1])).toBe('epoch 1; own a:0,1; beat@1 owns(0,1)');
  expect(bench.told(1)).toBe('');
  return bench;
}

test('acknowledges an assignment immediately, then sends heartbeats without it', () => {
  const bench = joined();
  expect(bench.wait()).toBe('beat@1 owns(same)');
  expect(bench.now).toBe(5000);
});

test('acknowledges a revocation only after it completes and heartbeats meanwhile', () => {
  const bench = joined();
  bench.wait();
  expect(bench.told(1, [0])).toBe('revoke a:1');
  expect(bench.wait()).toBe('beat@1 owns(same)');
  expect(bench.told(1)).toBe('');
  expect(bench.step({ kind: 'gaveUp' })).toBe('beat@1 owns(0)');
  expect(bench.told(2)).toBe('epoch 2');
});

test('treats a partition missing from the assignment of a later epoch as lost', () => {
  const bench = joined();
  bench.wait();
  expect(bench.told(3, [0])).toBe('epoch 3; lose a:1; beat@3 owns(0)');
});

test('sends a full heartbeat after a heartbeat gets no response', () => {
  const bench = joined();
  bench.wait();
  expect(bench.step({ kind: 'unanswered' })).toBe('findCoordinator');
  expect(bench.wait()).toBe('beat@1 owns(0,1) wants(a)');
});

test('a fenced member loses its partitions and rejoins with epoch 0', () => {
  const bench = joined();
  bench.wait();
  expect(bench.rejected(ErrorCode.FENCED_MEMBER_EPOCH)).toBe('lose a:0,1');
  expect(bench.wait()).toBe('beat@0 owns() wants(a)');
});

test('defers an assignment until its topic ID is resolved to a name', () => {
  const bench = new Bench();
  bench.step({ kind: 'subscribed', topics: ['a'] });
  expect(bench.told(1, [0])).toBe('epoch 1; learnIds');
  expect(bench.step({ kind: 'named', topics: new Map([[topicId, 'a']]) })).toBe('own a:0; beat@1 owns(0)');
});

test('close revokes all partitions, then leaves the group immediately', () => {
  const bench = joined();
  expect(bench.step({ kind: 'closed' })).toBe('revoke a:0,1');
  expect(bench.step({ kind: 'gaveUp' })).toBe('beat@-1 owns(same)');
  expect(bench.told(-1)).toBe('end 0');
});
