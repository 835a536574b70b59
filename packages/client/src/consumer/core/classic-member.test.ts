import { SeededRandom } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { assignmentOf, nothing, type Assignment } from './assignment.ts';
import type { Assignor } from './assignors/assignor.ts';
import { range } from './assignors/range.ts';
import { cooperativeSticky, sticky } from './assignors/sticky.ts';
import { ClassicMember, type ClassicMemberEffect, type ClassicMemberInput } from './classic-member.ts';
import { assignmentBytes, assignmentIn, subscriptionBytes, subscriptionIn } from './subscription-bytes.ts';

const a = (...partitions: number[]): Assignment => assignmentOf(partitions.map((partition) => ['a', partition]));

class Bench {
  now = 0;
  /** The subscription from the member's last JoinGroup request. */
  subscription: Buffer = Buffer.alloc(0);
  readonly #member: ClassicMember;

  constructor(assignor: Assignor) {
    this.#member = new ClassicMember({
      groupId: 'g',
      instanceId: null,
      rackId: null,
      assignors: [assignor],
      sessionTimeoutMs: 45_000,
      rebalanceTimeoutMs: 300_000,
      heartbeatIntervalMs: 3000,
      random: new SeededRandom(1),
    });
  }

  /** Feeds an input to the member and returns its effects as text. */
  step(input: ClassicMemberInput): string {
    const out: ClassicMemberEffect[] = [];
    this.#member.step(input, this.now, out);
    for (const effect of out) {
      if (effect.kind === 'join') this.subscription = effect.request.protocols[0]?.metadata ?? this.subscription;
    }
    return out.map(worded).join('; ');
  }

  /** Advances the clock to the member's next deadline. */
  wait(): string {
    this.now = this.#member.nextDeadline();
    return this.step({ kind: 'tick' });
  }

  join({ generationId, leader = 'm2', other }: { generationId: number; leader?: string; other?: Buffer }): string {
    const metadata = subscriptionBytes({ topics: ['a'], owned: nothing, generationId: -1, rackId: null });
    const response = {
      throttleTimeMs: 0,
      errorCode: 0,
      generationId,
      protocolType: 'consumer',
      protocolName: 'range',
      leader,
      skipAssignment: false,
      memberId: 'm1',
      members: [
        { memberId: 'm1', groupInstanceId: null, metadata },
        ...(other === undefined ? [] : [{ memberId: 'm0', groupInstanceId: null, metadata: other }]),
      ],
    };
    return this.step({ kind: 'joined', response });
  }

  sync(partitions: Assignment | Buffer, errorCode: number = ErrorCode.NONE): string {
    const assignment = Buffer.isBuffer(partitions) ? partitions : assignmentBytes(partitions);
    const response = { throttleTimeMs: 0, errorCode, protocolType: 'consumer', protocolName: 'range', assignment };
    return this.step({ kind: 'synced', response });
  }

  beat(errorCode: number): string {
    return this.step({ kind: 'beaten', response: { throttleTimeMs: 0, errorCode } });
  }
}

function worded(effect: ClassicMemberEffect): string {
  const list = (partitions: Assignment): string =>
    Array.from(partitions, ([topic, of]) => `${topic}:${of.join()}`).join(' ');
  switch (effect.kind) {
    case 'revoke':
    case 'lose':
    case 'own':
      return `${effect.kind} ${list(effect.partitions)}`;
    case 'identify':
      return `identify ${effect.memberId}@${effect.epoch}`;
    case 'sync': {
      const shares = effect.request.assignments.map(
        ({ memberId, assignment }) => `${memberId} ${list(assignmentIn(assignment) ?? nothing)}`,
      );
      return `sync ${shares.join(', ')}`.trimEnd();
    }
    case 'end':
      return `end ${effect.errorCode}`;
    default:
      return effect.kind;
  }
}

test('the group leader assigns from the fetched partition counts and rejoins when they change', () => {
  const bench = new Bench(range);
  expect(bench.step({ kind: 'subscribed', topics: ['a'] })).toBe('join');
  expect(bench.join({ generationId: 1, leader: 'm1' })).toBe('learn');
  expect(bench.step({ kind: 'learned', partitions: new Map([['a', 2]]) })).toBe('sync m1 a:0,1');
  expect(bench.sync(a(0, 1))).toBe('identify m1@1; own a:0,1');
  expect(bench.wait()).toBe('beat');
  expect(bench.now).toBe(3000);
  expect(bench.beat(ErrorCode.NONE)).toBe('');
  expect(
    bench.step({
      kind: 'topicsChanged',
      partitions: new Map([
        ['a', 2],
        ['other', 9],
      ]),
    }),
  ).toBe('');
  expect(bench.step({ kind: 'topicsChanged', partitions: new Map([['a', 3]]) })).toBe('revoke a:0,1');
  expect(bench.step({ kind: 'gaveUp' })).toBe('join');
});

test('an eager member revokes all partitions before rejoining and heartbeats meanwhile', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0, 1));
  expect(bench.wait()).toBe('beat');
  expect(bench.beat(ErrorCode.REBALANCE_IN_PROGRESS)).toBe('revoke a:0,1');
  expect(bench.wait()).toBe('beat');
  expect(bench.beat(ErrorCode.REBALANCE_IN_PROGRESS)).toBe('');
  expect(bench.step({ kind: 'gaveUp' })).toBe('join');
  expect(bench.join({ generationId: 2 })).toBe('sync');
  expect(bench.sync(a(1))).toBe('identify m1@2; own a:1');
});

test("an eager member sends its previous assignment in the sticky assignor's user data", () => {
  const bench = new Bench(sticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 7 });
  bench.sync(a(0, 1));
  bench.wait();
  bench.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(bench.step({ kind: 'gaveUp' })).toBe('join');
  expect(subscriptionIn(bench.subscription, true)).toMatchObject({ owned: a(0, 1), generationId: 7 });
  expect(subscriptionIn(bench.subscription).owned).toEqual(nothing);
});

test('a cooperative member revokes only the partitions that move, then rejoins', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0, 1, 2));
  bench.wait();
  expect(bench.beat(ErrorCode.REBALANCE_IN_PROGRESS)).toBe('join');
  bench.join({ generationId: 2 });
  expect(bench.sync(a(0, 1))).toBe('identify m1@2; revoke a:2');
  expect(bench.step({ kind: 'gaveUp' })).toBe('join');
  bench.join({ generationId: 3 });
  expect(bench.sync(a(0, 1))).toBe('identify m1@3');
});

test('a member that missed a generation treats its partitions as lost', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  bench.wait();
  bench.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(bench.join({ generationId: 3 })).toBe('lose a:0; sync');
  expect(bench.sync(a(0))).toBe('identify m1@3; own a:0');
});

test('a member rejoins to release a partition that it claimed and then lost', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0, 1));
  bench.wait();
  bench.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(bench.join({ generationId: 3 })).toBe('lose a:0,1; sync');
  expect(bench.sync(a(0))).toBe('identify m1@3; own a:0; join');
});

test('a member loses its partitions and rejoins after UNKNOWN_MEMBER_ID', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  bench.wait();
  expect(bench.beat(ErrorCode.UNKNOWN_MEMBER_ID)).toBe('lose a:0; join');
});

test('heartbeats continue after retriable errors and stop after a fatal one', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  for (const code of [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_COORDINATOR]) {
    expect(bench.wait()).toBe('beat');
    expect(bench.beat(code)).toMatch(/^(findCoordinator)?$/);
  }
  expect(bench.wait()).toBe('beat');
  expect(bench.step({ kind: 'unanswered' })).toBe('findCoordinator');
  expect(bench.wait()).toBe('beat');
  expect(bench.beat(ErrorCode.FENCED_INSTANCE_ID)).toBe(`lose a:0; end ${ErrorCode.FENCED_INSTANCE_ID}`);
  expect(bench.wait()).toBe('');
});

test('close revokes partitions and leaves the group, canceling a pending JoinGroup', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  expect(bench.step({ kind: 'closed' })).toBe('revoke a:0');
  expect(bench.step({ kind: 'gaveUp' })).toBe('leave');
  expect(bench.step({ kind: 'unanswered' })).toBe('end 0');

  const hanging = new Bench(range);
  hanging.step({ kind: 'subscribed', topics: ['a'] });
  expect(hanging.step({ kind: 'closed' })).toBe('abandon');
  expect(hanging.step({ kind: 'unanswered' })).toBe('end 0');
});

test('a member rejoins if its SyncGroup request gets no response', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  expect(bench.join({ generationId: 1 })).toBe('sync');
  expect(bench.step({ kind: 'unanswered' })).toBe('findCoordinator');
  expect(bench.wait()).toBe('join');
  expect(bench.join({ generationId: 2 })).toBe('sync');
  expect(bench.sync(a(0))).toBe('identify m1@2; own a:0');
  bench.wait();
  expect(bench.step({ kind: 'unanswered' })).toBe('findCoordinator');
  expect(bench.wait()).toBe('beat');
});

test('a malformed subscription gets no partitions, and a malformed assignment is fatal', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  const partitions = new Map([['a', 2]]);
  expect(bench.join({ generationId: 1, leader: 'm1', other: Buffer.from([0, 1, 9]) })).toBe('learn');
  expect(bench.step({ kind: 'learned', partitions })).toBe('sync m1 a:0,1, m0');
  expect(bench.sync(Buffer.from([0, 1, 9]))).toBe(`end ${ErrorCode.INCONSISTENT_GROUP_PROTOCOL}`);
});

test('parses a kafkajs subscription that declares version 1 but has version 0 fields', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  const other = Buffer.from([0, 1, 0, 0, 0, 1, 0, 1, 97, 0, 0, 0, 0]);
  bench.join({ generationId: 1, leader: 'm1', other });
  expect(bench.step({ kind: 'learned', partitions: new Map([['a', 2]]) })).toBe('sync m1 a:1, m0 a:0');
});

test('a member rejoins if its subscription changes while JoinGroup is in flight', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.step({ kind: 'subscribed', topics: ['a', 'b'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  expect(subscriptionIn(bench.subscription).topics).toEqual(['a', 'b']);
});
