import { SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { defaultBackoff } from '../../cluster/core/backoff.ts';
import { assignmentOf, emptyAssignment, type Assignment } from './assignment.ts';
import type { Assignor } from './assignors/assignor.ts';
import { range } from './assignors/range.ts';
import { cooperativeSticky, sticky } from './assignors/sticky.ts';
import {
  ClassicMember,
  type ClassicMemberEffect,
  type ClassicMemberInput,
  type ClassicMemberOptions,
} from './classic-member.ts';
import { encodeAssignment, decodeAssignment, encodeSubscription, decodeSubscription } from './subscription-bytes.ts';

const a = (...partitions: number[]): Assignment => assignmentOf(partitions.map((partition) => ['a', partition]));

interface JoinResult {
  readonly generationId: number;
  readonly leader?: string;
  /** The subscription of a second member. */
  readonly other?: Buffer;
  readonly errorCode?: number;
  readonly skipAssignment?: boolean;
}

class Harness {
  now = 0;
  /** The subscription and the member ID from the member's last JoinGroup request. */
  subscription: Buffer = Buffer.alloc(0);
  memberId = '';
  readonly #member: ClassicMember;

  constructor(assignor: Assignor, options: Partial<ClassicMemberOptions> = {}) {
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
      ...options,
    });
  }

  get deadline(): number {
    return this.#member.nextDeadline();
  }

  /** Feeds an input to the member and returns its effects as text. */
  step(input: ClassicMemberInput): string {
    const out: ClassicMemberEffect[] = [];
    this.#member.step(input, this.now, out);
    for (const effect of out) {
      if (effect.kind !== 'join') continue;
      this.memberId = effect.request.memberId;
      this.subscription = effect.request.protocols[0]?.metadata ?? this.subscription;
    }
    return out.map(describeEffect).join('; ');
  }

  /** Advances the clock to the member's next deadline. */
  wait(): string {
    this.now = this.deadline;
    return this.step({ kind: 'tick' });
  }

  join({ generationId, leader = 'm2', other, errorCode = ErrorCode.NONE, skipAssignment = false }: JoinResult): string {
    const metadata = encodeSubscription({ topics: ['a'], owned: emptyAssignment, generationId: -1, rackId: null });
    const response = {
      throttleTimeMs: 0,
      errorCode,
      generationId,
      protocolType: 'consumer',
      protocolName: 'range',
      leader,
      skipAssignment,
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
    const response = {
      throttleTimeMs: 0,
      guardsFinishedRanges: false,
      errorCode,
      protocolType: 'consumer',
      protocolName: 'range',
      assignment,
    };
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
    case 'runAssignor':
      return `runAssignor ${effect.topics.join()}`;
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

/** Returns a member that owns partition 0 in generation 1. */
function stable(assignor: Assignor, options: Partial<ClassicMemberOptions> = {}): Harness {
  const harness = new Harness(assignor, options);
  harness.step({ kind: 'subscribed', topics: ['a', 'b'] });
  harness.join({ generationId: 1 });
  harness.sync(a(0));
  return harness;
}

test('a member waits for its subscription, and then joins even if that is empty', () => {
  const harness = new Harness(range);
  expect([harness.step({ kind: 'tick' }), harness.deadline]).toEqual(['', Infinity]);
  expect([harness.step({ kind: 'subscribed', topics: [] }), harness.deadline]).toEqual(['join', Infinity]);
});

test.each([
  [['b', 'a'], ''],
  [['a'], 'join'],
  [['a', 'c'], 'join'],
])('after the topics a and b, a subscription to %j leads to %j', (topics, effects) => {
  expect(stable(cooperativeSticky).step({ kind: 'subscribed', topics })).toBe(effects);
});

test('only the leader rejoins for new partitions', () => {
  expect(stable(range).step({ kind: 'topicsChanged', partitions: new Map([['a', 9]]) })).toBe('');
});

test.each([
  ['MEMBER_ID_REQUIRED', 'join'],
  ['COORDINATOR_NOT_AVAILABLE', 'findCoordinator'],
  ['COORDINATOR_LOAD_IN_PROGRESS', ''],
  ['GROUP_AUTHORIZATION_FAILED', `end ${ErrorCode.GROUP_AUTHORIZATION_FAILED}`],
] as const)('%s for JoinGroup leads to %j', (error, effects) => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  expect(harness.join({ generationId: -1, errorCode: ErrorCode[error] })).toBe(effects);
  expect(harness.memberId).toBe(error === 'MEMBER_ID_REQUIRED' ? 'm1' : '');
});

test.each([
  ['ILLEGAL_GENERATION', 'm1'],
  ['UNKNOWN_MEMBER_ID', ''],
] as const)('after %s, a member rejoins as %j and claims no partition', (error, memberId) => {
  const harness = stable(cooperativeSticky);
  harness.wait();
  expect([harness.beat(ErrorCode[error]), harness.memberId]).toEqual(['lose a:0; join', memberId]);
  expect(decodeSubscription(harness.subscription)).toMatchObject({ owned: emptyAssignment, generationId: -1 });
});

test('a member ignores the assignment in a failed SyncGroup response, and rejoins', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1 });
  expect([harness.sync(a(0), ErrorCode.NOT_COORDINATOR), harness.wait()]).toEqual(['findCoordinator', 'join']);
  expect(harness.now).toBeLessThan(1000);
  harness.join({ generationId: 2 });
  expect(harness.sync(Buffer.alloc(0))).toBe('identify m1@2');
});

test('a returning static leader keeps the existing assignment', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1, leader: 'm1', skipAssignment: true });
  expect(harness.step({ kind: 'metadataFetched', partitions: new Map([['a', 2]]) })).toBe('sync');
});

test('a closed static member revokes its partitions, but stays in the group', () => {
  const harness = stable(cooperativeSticky, { instanceId: 'one' });
  expect([harness.step({ kind: 'closed' }), harness.step({ kind: 'revoked' })]).toEqual(['revoke a:0', 'end 0']);
  expect([harness.beat(ErrorCode.NOT_COORDINATOR), harness.deadline]).toEqual(['', Infinity]);
});

test('the leader runs the assignor that the group has chosen, and stops if it throws', () => {
  const assign = (): never => {
    throw new Error('bug');
  };
  const harness = new Harness(range, { assignors: [sticky, { ...range, assign }] });
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1, leader: 'm1' });
  expect([harness.step({ kind: 'metadataFetched', partitions: new Map() }), harness.step({ kind: 'closed' })]).toEqual([
    'fail',
    '',
  ]);
});

test('a raw assignor encodes the subscription, and assigns the topics that exist', () => {
  const subscription = Buffer.from('custom');
  const raw = {
    name: 'range',
    protocol: 'eager',
    encodeSubscription: () => subscription,
    assignRaw: () => Promise.resolve(new Map()),
  } as const;
  const harness = new Harness(range, { assignors: [raw] });
  harness.step({ kind: 'subscribed', topics: ['a'] });
  expect(harness.subscription).toBe(subscription);
  harness.join({ generationId: 1, leader: 'm1' });
  const partitions = new Map(Object.entries({ a: 2, missing: 0 }));
  expect(harness.step({ kind: 'metadataFetched', partitions })).toBe('runAssignor a');
  expect(harness.step({ kind: 'assignorResult', assignments: new Map([['m1', encodeAssignment(a(1))]]) })).toBe(
    'sync m1 a:1',
  );
});

test('the leader rejoins if one of several topics has new partitions', () => {
  const harness = new Harness(range);
  harness.step({ kind: 'subscribed', topics: ['a'] });
  harness.join({ generationId: 1, leader: 'm1' });
  harness.step({ kind: 'metadataFetched', partitions: new Map([['a', 1]]) });
  harness.sync(a());
  expect(harness.step({ kind: 'topicsChanged', partitions: new Map(Object.entries({ a: 2, b: 1 })) })).toBe('join');
});

test('the response to LeaveGroup ends the membership', () => {
  const harness = stable(range);
  harness.step({ kind: 'closed' });
  harness.step({ kind: 'revoked' });
  expect(harness.step({ kind: 'left', response: { throttleTimeMs: 0, errorCode: ErrorCode.NONE, members: [] } })).toBe(
    'end 0',
  );
});
