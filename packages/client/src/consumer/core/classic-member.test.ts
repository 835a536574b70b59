import { SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { defaultBackoff } from '../../cluster/core/backoff.ts';
import { assignmentOf, emptyAssignment, type Assignment } from './assignment.ts';
import type { Assignor } from './assignors/assignor.ts';
import { range } from './assignors/range.ts';
import { cooperativeSticky, sticky } from './assignors/sticky.ts';
import { ClassicMember, type ClassicMemberEffect, type ClassicMemberInput } from './classic-member.ts';
import { encodeAssignment, decodeAssignment, encodeSubscription, decodeSubscription } from './subscription-bytes.ts';

const a = (...partitions: number[]): Assignment => assignmentOf(partitions.map((partition) => ['a', partition]));

class Harness {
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
      backoff: defaultBackoff,
    });
  }

  /** Feeds an input to the member and returns its effects as text. */
  step(input: ClassicMemberInput): string {
    const out: ClassicMemberEffect[] = [];
    this.#member.step(input, this.now, out);
    for (const effect of out) {
      if (effect.kind === 'join') this.subscription = effect.request.protocols[0]?.metadata ?? this.subscription;
    }
    return out.map(describeEffect).join('; ');
  }

  /** Advances the clock to the member's next deadline. */
  wait(): string {
    this.now = this.#member.nextDeadline();
    return this.step({ kind: 'tick' });
  }

  join({ generationId, leader = 'm2', other }: { generationId: number; leader?: string; other?: Buffer }): string {
    const metadata = encodeSubscription({ topics: ['a'], owned: emptyAssignment, generationId: -1, rackId: null });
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
    const assignment = Buffer.isBuffer(partitions) ? partitions : encodeAssignment(partitions);
    const response = { throttleTimeMs: 0, errorCode, protocolType: 'consumer', protocolName: 'range', assignment };
    return this.step({ kind: 'synced', response });
  }

  beat(errorCode: number): string {
    return this.step({ kind: 'heartbeatResponse', response: { throttleTimeMs: 0, errorCode } });
  }
}

function describeEffect(effect: ClassicMemberEffect): string {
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
      const assignments = effect.request.assignments.map(
        ({ memberId, assignment }) => `${memberId} ${list(decodeAssignment(assignment) ?? emptyAssignment)}`,
      );
      return `sync ${assignments.join(', ')}`.trimEnd();
    }
    case 'end':
      return `end ${effect.errorCode}`;
    default:
      return effect.kind;
  }
}

test('the group leader assigns from the fetched partition counts and rejoins when they change', () => {
  const harness = new Harness(range);
  expect(harness.step({ kind: 'subscribed', topics: ['a'] })).toBe('join');
  expect(harness.join({ generationId: 1, leader: 'm1' })).toBe('fetchMetadata');
  expect(harness.step({ kind: 'metadataFetched', partitions: new Map([['a', 2]]) })).toBe('sync m1 a:0,1');
  expect(harness.sync(a(0, 1))).toBe('identify m1@1; own a:0,1');
  expect(harness.wait()).toBe('heartbeat');
  expect(harness.now).toBe(3000);
  expect(harness.beat(ErrorCode.NONE)).toBe('');
  expect(
    harness.step({
      kind: 'topicsChanged',
      partitions: new Map([
        ['a', 2],
        ['other', 9],
      ]),
    }),
  ).toBe('');
  expect(harness.step({ kind: 'topicsChanged', partitions: new Map([['a', 3]]) })).toBe('revoke a:0,1');
  expect(harness.step({ kind: 'revoked' })).toBe('join');
});

test('an eager member revokes all partitions before rejoining and heartbeats meanwhile', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0, 1));
  expect(harness.wait()).toBe('heartbeat');
  expect(harness.beat(ErrorCode.REBALANCE_IN_PROGRESS)).toBe('revoke a:0,1');
  expect(harness.wait()).toBe('heartbeat');
  expect(harness.beat(ErrorCode.REBALANCE_IN_PROGRESS)).toBe('');
  expect(harness.step({ kind: 'revoked' })).toBe('join');
  expect(harness.join({ generationId: 2 })).toBe('sync');
  expect(harness.sync(a(1))).toBe('identify m1@2; own a:1');
});

test("an eager member sends its previous assignment in the sticky assignor's user data", () => {
  const harness = new Harness(sticky);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 7 });
  harness.sync(a(0, 1));
  harness.wait();
  harness.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(harness.step({ kind: 'revoked' })).toBe('join');
  expect(decodeSubscription(harness.subscription, true)).toMatchObject({ owned: a(0, 1), generationId: 7 });
  expect(decodeSubscription(harness.subscription).owned).toEqual(emptyAssignment);
});

test('a cooperative member revokes only the partitions that move, then rejoins', () => {
  const harness = new Harness(cooperativeSticky);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0, 1, 2));
  harness.wait();
  expect(harness.beat(ErrorCode.REBALANCE_IN_PROGRESS)).toBe('join');
  harness.join({ generationId: 2 });
  expect(harness.sync(a(0, 1))).toBe('identify m1@2; revoke a:2');
  expect(harness.step({ kind: 'revoked' })).toBe('join');
  harness.join({ generationId: 3 });
  expect(harness.sync(a(0, 1))).toBe('identify m1@3');
});

test('a member that missed a generation treats its partitions as lost', () => {
  const harness = new Harness(cooperativeSticky);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0));
  harness.wait();
  harness.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(harness.join({ generationId: 3 })).toBe('lose a:0; sync');
  expect(harness.sync(a(0))).toBe('identify m1@3; own a:0');
});

test('a member rejoins to release a partition that it listed as owned in JoinGroup and then lost', () => {
  const harness = new Harness(cooperativeSticky);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0, 1));
  harness.wait();
  harness.beat(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(harness.join({ generationId: 3 })).toBe('lose a:0,1; sync');
  expect(harness.sync(a(0))).toBe('identify m1@3; own a:0; join');
});

test('a member loses its partitions and rejoins after UNKNOWN_MEMBER_ID', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0));
  harness.wait();
  expect(harness.beat(ErrorCode.UNKNOWN_MEMBER_ID)).toBe('lose a:0; join');
});

test('heartbeats continue after retriable errors and stop after a fatal one', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0));
  for (const code of [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_COORDINATOR]) {
    expect(harness.wait()).toBe('heartbeat');
    expect(harness.beat(code)).toMatch(/^(findCoordinator)?$/);
  }
  expect(harness.wait()).toBe('heartbeat');
  expect(harness.step({ kind: 'noResponse' })).toBe('findCoordinator');
  expect(harness.wait()).toBe('heartbeat');
  expect(harness.beat(ErrorCode.FENCED_INSTANCE_ID)).toBe(`lose a:0; end ${ErrorCode.FENCED_INSTANCE_ID}`);
  expect(harness.wait()).toBe('');
});

test('close revokes partitions and leaves the group, canceling a pending JoinGroup', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0));
  expect(harness.step({ kind: 'closed' })).toBe('revoke a:0');
  expect(harness.step({ kind: 'revoked' })).toBe('leave');
  expect(harness.step({ kind: 'noResponse' })).toBe('end 0');

  const hanging = new Harness(range);
  hanging.step({ kind: 'subscribed', topics: ['a'] });
  expect(hanging.step({ kind: 'closed' })).toBe('abandon');
  expect(hanging.step({ kind: 'noResponse' })).toBe('end 0');
});

test('a member rejoins if its SyncGroup request gets no response', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  expect(harness.join({ generationId: 1 })).toBe('sync');
  expect(harness.step({ kind: 'noResponse' })).toBe('findCoordinator');
  expect(harness.wait()).toBe('join');
  expect(harness.join({ generationId: 2 })).toBe('sync');
  expect(harness.sync(a(0))).toBe('identify m1@2; own a:0');
  harness.wait();
  expect(harness.step({ kind: 'noResponse' })).toBe('findCoordinator');
  expect(harness.wait()).toBe('heartbeat');
});

test('a malformed subscription gets no partitions, and a malformed assignment is fatal', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  const partitions = new Map([['a', 2]]);
  expect(harness.join({ generationId: 1, leader: 'm1', other: Buffer.from([0, 1, 9]) })).toBe('fetchMetadata');
  expect(harness.step({ kind: 'metadataFetched', partitions })).toBe('sync m1 a:0,1, m0');
  expect(harness.sync(Buffer.from([0, 1, 9]))).toBe(`end ${ErrorCode.INCONSISTENT_GROUP_PROTOCOL}`);
});

test('parses a kafkajs subscription that declares version 1 but has version 0 fields', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  const other = Buffer.from([0, 1, 0, 0, 0, 1, 0, 1, 97, 0, 0, 0, 0]);
  harness.join({ generationId: 1, leader: 'm1', other });
  expect(harness.step({ kind: 'metadataFetched', partitions: new Map([['a', 2]]) })).toBe('sync m1 a:1, m0 a:0');
});

test('a member rejoins if its subscription changes while JoinGroup is in flight', () => {
  const harness = new Harness(cooperativeSticky);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.step({ kind: 'subscribed', topics: ['a', 'b'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0));
  expect(decodeSubscription(harness.subscription).topics).toEqual(['a', 'b']);
});

test('a closing member backs off after a failed heartbeat, but leaves without delay', () => {
  const member = new Harness(range);
  member.step({ kind: 'subscribed', topics: ['a'] });
  member.join({ generationId: 1 });
  member.sync(a(0));
  member.step({ kind: 'closed' });
  const heartbeat = member.wait();
  expect(member.step({ kind: 'noResponse' })).toBe('');
  expect(member.wait()).toBe(heartbeat);
  member.step({ kind: 'noResponse' });
  expect(member.step({ kind: 'revoked' })).toContain('leave');
});
