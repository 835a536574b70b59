/** A restore with `--skip-corrupt` can leave a gap anywhere in `__consumer_offsets`. */
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { GroupHarness } from '../../../testing/group-harness.ts';
import type { ShareHeartbeatResponse } from '../share/share-heartbeat.ts';
import { leaveEpoch } from './modern-member.ts';

const sessionTimeoutMs = 45_000;
const partitions = 4;

interface History {
  readonly harness: GroupHarness;
  /** The length of the log before the first request and after each later one. A gap consists of whole requests. */
  readonly boundaries: readonly number[];
}

function run(harness: GroupHarness, requests: readonly (() => unknown)[]): History {
  harness.createTopic('t', partitions);
  const boundaries = new Set([0]);
  for (const request of requests) {
    request();
    boundaries.add(harness.log.length);
    harness.wait(400);
  }
  return { harness, boundaries: [...boundaries] };
}

/**
 * Repeats a history for every possible gap, and returns each after a new coordinator has loaded the remaining log. Each
 * gap occurs twice: the second time, the log rejects the records that the coordinator writes after loading.
 */
function* withEveryGap<H extends History>(create: () => H): Generator<H> {
  const { boundaries } = create();
  for (const from of boundaries) {
    for (const to of boundaries.filter((end) => end > from)) {
      for (const isRejected of [false, true]) {
        const history = create();
        const { harness } = history;
        harness.log.splice(from, to - from);
        harness.holds = isRejected;
        harness.failOver();
        harness.holds = false;
        if (isRejected) harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
        yield history;
      }
    }
  }
}

function consumerHistory(): History & { readonly group: ConsumerMembers } {
  const group = new ConsumerMembers(new GroupHarness());
  const heartbeats = (...names: string[]) => [...names, ...names].map((name) => () => group.heartbeat(name));
  const requests = [
    () => group.join('a'),
    () => group.join('b'),
    ...heartbeats('a', 'b'),
    () => group.join('c'),
    ...heartbeats('c', 'b', 'a'),
    () => group.join('d'),
    () => group.leave('b'),
    ...heartbeats('d', 'c', 'a'),
  ];
  return { ...run(group.harness, requests), group };
}

function shareHistory(): History & { readonly heartbeat: (memberId: string) => unknown } {
  const harness = new GroupHarness();
  const epochs = new Map<string, number>();
  const heartbeat = (memberId: string, memberEpoch = epochs.get(memberId) ?? 0): unknown => {
    const request = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames: ['t'] };
    const client = { clientId: 'c', clientHost: '/h' };
    const { response } = harness.request<ShareHeartbeatResponse>((to) => {
      return { type: 'shareHeartbeat', request, client, to };
    });
    epochs.set(memberId, response?.errorCode === ErrorCode.NONE ? response.memberEpoch : 0);
    return response?.errorCode;
  };
  const heartbeats = (...memberIds: string[]) => memberIds.map((memberId) => () => heartbeat(memberId));
  const requests = [...heartbeats('a', 'b', 'a', 'c'), () => heartbeat('c', leaveEpoch), ...heartbeats('b', 'a')];
  return { ...run(harness, requests), heartbeat };
}

test('the members of a consumer group expire after a gap in the log', () => {
  for (const { harness } of withEveryGap(consumerHistory)) {
    harness.wait(sessionTimeoutMs);
    expect(harness.core.groups.get('g')?.state ?? 'Empty').toBe('Empty');
  }
});

test('a consumer group gives each partition one owner after a gap in the log', () => {
  for (const { harness, group } of withEveryGap(consumerHistory)) {
    group.join('e');
    for (let round = 0; round < 15; round++) {
      harness.wait(5000);
      for (const name of group.consumers.keys()) {
        if (!group.heartbeat(name, { isFull: true }).startsWith('epoch')) group.join(name);
      }
    }
    expect(group.state).toBe('Stable');
    expect([...group.owners().values()].map((owners) => owners.length)).toEqual([1, 1, 1, 1]);
  }
});

test('a share group serves and expires its members after a gap in the log', () => {
  for (const { harness, heartbeat } of withEveryGap(shareHistory)) {
    heartbeat('a');
    expect(heartbeat('a')).toBe(ErrorCode.NONE);
    harness.wait(sessionTimeoutMs);
    expect(harness.core.groups.get('g')?.state).toBe('Empty');
  }
});

test.each([consumerHistory, shareHistory])('a compacted log without a gap needs no repair (%#)', (create) => {
  for (const end of create().boundaries) {
    const { harness } = create();
    const { log } = harness;
    const written = log.splice(0).slice(0, end);
    log.push(...written.filter(({ key }, at) => written.findLastIndex((later) => later.key.equals(key)) === at));
    const { length } = log;
    harness.failOver();
    expect(log.length).toBe(length);
  }
});
