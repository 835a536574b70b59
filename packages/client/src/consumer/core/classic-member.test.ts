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
  /** What it said when it joined last. */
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

  /** What the member does about it, in words. */
  step(input: ClassicMemberInput): string {
    const out: ClassicMemberEffect[] = [];
    this.#member.step(input, this.now, out);
    for (const effect of out) {
      if (effect.kind === 'join') this.subscription = effect.request.protocols[0]?.metadata ?? this.subscription;
    }
    return out.map(worded).join('; ');
  }

  /** Lets the time pass until the member wants to do something. */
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

test('a leader shares out by the counts that it learns', () => {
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

test('an eager member gives everything up before it joins again, and its heartbeats go on meanwhile', () => {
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

test('an eager member that has given everything up says what it had where the assignor remembers', () => {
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

test('a cooperative member keeps what it has, gives up what moves, and joins once more', () => {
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

test('what it held through a generation that it missed is lost: another may have had it in between', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  bench.wait();
  bench.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(bench.join({ generationId: 3 })).toBe('lose a:0; sync');
  expect(bench.sync(a(0))).toBe('identify m1@3; own a:0');
});

test('what it has lost since it claimed it goes to another when it joins once more', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0, 1));
  bench.wait();
  bench.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(bench.join({ generationId: 3 })).toBe('lose a:0,1; sync');
  expect(bench.sync(a(0))).toBe('identify m1@3; own a:0; join');
});

test('a member that the coordinator does not know joins as a new one and commits nothing', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  bench.wait();
  expect(bench.beat(ErrorCode.UNKNOWN_MEMBER_ID)).toBe('lose a:0; join');
});

test('no error but a final one stops the heartbeats', () => {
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

test('closing gives up what it has, then leaves, also out of a join that hangs', () => {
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

test('a member whose share was lost on the way joins again', () => {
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

test('members that say what cannot be read harm nobody else', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  const partitions = new Map([['a', 2]]);
  expect(bench.join({ generationId: 1, leader: 'm1', other: Buffer.from([0, 1, 9]) })).toBe('learn');
  expect(bench.step({ kind: 'learned', partitions })).toBe('sync m1 a:0,1, m0');
  expect(bench.sync(Buffer.from([0, 1, 9]))).toBe(`end ${ErrorCode.INCONSISTENT_GROUP_PROTOCOL}`);
});

test('what an assigner for kafkajs says has a version of its own, and the fields of the first', () => {
  const bench = new Bench(range);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  const other = Buffer.from([0, 1, 0, 0, 0, 1, 0, 1, 97, 0, 0, 0, 0]);
  bench.join({ generationId: 1, leader: 'm1', other });
  expect(bench.step({ kind: 'learned', partitions: new Map([['a', 2]]) })).toBe('sync m1 a:1, m0 a:0');
});

test('a topic that a pattern finds while the member joins is asked for in another join', () => {
  const bench = new Bench(cooperativeSticky);
  bench.step({ kind: 'subscribed', topics: ['a'] });
  bench.step({ kind: 'subscribed', topics: ['a', 'b'] });
  bench.join({ generationId: 1 });
  bench.sync(a(0));
  expect(subscriptionIn(bench.subscription).topics).toEqual(['a', 'b']);
});
