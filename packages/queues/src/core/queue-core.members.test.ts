import { must, SeededRandom } from '@tidelog/base';
import { AcknowledgeType, DeliveryPolicy } from '@tidelog/broker';
import { expect, test } from 'vitest';
import { lockMs, Scenario } from '../testing/scenario.ts';

/** Returns a share consumer of the queue, whose group allows two deliveries. */
function memberOf(queue: Scenario, memberId = 'member', settings: Partial<DeliveryPolicy['config']> = {}) {
  const config = {
    'share.record.lock.duration.ms': lockMs,
    'share.delivery.count.limit': 2,
    'share.retry.backoff.ms': 0,
    'share.retry.backoff.max.ms': 0,
    'share.renew.acknowledge.enable': true,
    ...settings,
  };
  const rules = { memberId, policy: new DeliveryPolicy(config as DeliveryPolicy['config'], new SeededRandom(1)) };
  return {
    acquire: (maxJobs = 1, maxBytes = Infinity) =>
      queue.decide((decision) => queue.core.acquireAsMember(rules, { maxJobs, maxBytes }, decision)),
    acknowledge: (type: keyof typeof AcknowledgeType, lastOffset = 0) =>
      queue.decide((decision) =>
        queue.core.acknowledge(rules, [{ firstOffset: 0, lastOffset, type: AcknowledgeType[type] }], decision),
      ),
  };
}

test.each([
  ['ACCEPT', 0, undefined],
  ['REJECT', 0, { state: 'dead' }],
  ['RELEASE', 0, { state: 'waiting', time: 0, attempt: 2 }],
  ['RELEASE', 500, { state: 'delayed', time: 600, attempt: 2 }],
] as const)('%s with a backoff of %i ms applies once, and survives a failover', (type, backoffMs, job) => {
  const queue = new Scenario('a');
  const member = memberOf(queue, 'member', {
    'share.retry.backoff.ms': backoffMs,
    'share.renew.acknowledge.enable': false,
  });
  member.acquire();
  queue.wait(100);
  expect([member.acknowledge('RENEW'), member.acknowledge(type), member.acknowledge(type)]).toEqual([
    false,
    true,
    false,
  ]);
  queue.failOver();
  expect([queue.get('a')]).toMatchObject([job]);
});

test.each(['release', 'expiry'])('after an expired lock, the %s of the last delivery makes a job dead', (end) => {
  const queue = new Scenario('a');
  const member = memberOf(queue);
  member.acquire();
  queue.wait(lockMs);
  expect([member.acknowledge('ACCEPT'), member.acquire()]).toMatchObject([false, [{ interruptions: 1 }]]);
  if (end === 'release') member.acknowledge('RELEASE');
  else queue.wait(lockMs);
  expect([queue.get('a')?.state, queue.core.runs.failed.total]).toEqual(['dead', 1]);
});

test("no acknowledgement applies if one names another member's job", () => {
  const queue = new Scenario('a', 'b');
  const member = memberOf(queue);
  member.acquire();
  memberOf(queue, 'other').acquire();
  expect([member.acknowledge('ACCEPT', 1), queue.status.active]).toEqual([false, 2]);
});

test('a renewal extends only the lock that it names', () => {
  const queue = new Scenario('a', 'b');
  const member = memberOf(queue);
  member.acquire(2);
  queue.wait(lockMs - 1);
  member.acknowledge('RENEW');
  queue.wait(lockMs - 1);
  expect([queue.get('a')?.state, queue.get('b')?.state]).toEqual(['active', 'waiting']);
});

test('a closed session releases only the jobs of its member', () => {
  const queue = new Scenario('a', 'b');
  for (const memberId of ['closed', 'open']) memberOf(queue, memberId).acquire();
  queue.core.onSessionClosed('closed');
  queue.wait(0);
  expect([queue.get('a')?.state, queue.get('b')?.state, queue.status.workers]).toEqual(['waiting', 'active', 1]);
});

test.each(['acknowledgement', 'expiry'])("a canceled job's %s does not affect the job that reuses its row", (end) => {
  const queue = new Scenario('a');
  const member = memberOf(queue);
  member.acquire();
  queue.decide((decision) => queue.core.cancel(Buffer.from('a'), decision));
  queue.replace('b');
  if (end === 'expiry') queue.wait(lockMs);
  else expect(member.acknowledge('ACCEPT')).toBe(true);
  expect(queue.get('b')).toMatchObject({ state: 'waiting', interruptions: 0 });
});

test('only an acquisition writes a record, which a replaced leader cannot commit', () => {
  const queue = new Scenario('a');
  const member = memberOf(queue);
  expect([member.acquire().length, queue.log.length]).toEqual([1, 2]);
  expect([member.acquire().length, queue.log.length]).toEqual([0, 2]);
});

test('members and workers share the concurrency limit, and a response has a size limit', () => {
  const queue = new Scenario(...'abcd');
  queue.decide((decision) => queue.core.configure({ concurrency: 3 }, decision));
  expect(memberOf(queue).acquire(9, queue.get('a')?.maxBytes)).toHaveLength(1);
  expect([queue.fetch().length, queue.core.lockCount]).toEqual([2, 5]);
});

test("a member's lock ends with its acknowledgement, so a replacement does not wait for it", () => {
  const queue = new Scenario('a');
  const member = memberOf(queue);
  member.acquire();
  member.acknowledge('RELEASE');
  queue.replace('a');
  expect(queue.get('a')?.state).toBe('waiting');
});

test('a member cannot acknowledge a job whose record was unreadable', () => {
  const queue = new Scenario('a');
  const member = memberOf(queue);
  const job = must(member.acquire()[0]);
  queue.decide((decision) => queue.core.onUnreadable(job, decision));
  expect([queue.core.isActive(job), member.acknowledge('ACCEPT')]).toEqual([false, false]);
});
