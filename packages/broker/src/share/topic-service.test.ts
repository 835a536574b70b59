/** Tests the broker's side of `TopicService`. @tidelog/queues tests the implementation. */
import { ErrorCode } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../broker.ts';
import { ShareBroker } from '../testing/share-broker.ts';
import { acknowledgement, ShareMember } from '../testing/share-member.ts';
import type { TopicService } from './topic-service.ts';

/** The service rejects everything with an error that the broker itself never returns. */
async function setUp() {
  const error = ErrorCode.POLICY_VIOLATION;
  const service = {
    owns: (topic) => topic === 'jobs0',
    append: () => ({ kind: 'rejected', error, detail: '', recordErrors: [] }),
    fetch: () => Promise.resolve(error),
    acknowledge: () => Promise.resolve({ error }),
    releaseMember: vi.fn(),
    handlers: () => [],
    close: vi.fn(),
  } satisfies TopicService;
  const broker = await ShareBroker.start(undefined, (options) => {
    const created = new Broker(options);
    created.setTopicService(service);
    return created;
  });
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= broker.stop());
  onTestFinished(stop);
  return { service, broker, stop, owned: await broker.createQueue(), other: await broker.createQueue() };
}

test('the service receives the appends, fetches and acknowledgements of its topics only', async () => {
  const { owned, other } = await setUp();
  await expect(owned.add(1)).rejects.toThrow('POLICY_VIOLATION');
  await other.add(1);
  const results: string[] = [];
  for (const member of [owned.member('m'), other.member('m')])
    results.push(await member.fetch(), await member.acknowledge(acknowledgement('ACCEPT', 0)));
  expect(results).toEqual(['POLICY_VIOLATION', 'POLICY_VIOLATION', '0-0#1', 'NONE']);
});

test('no other share group can read an owned topic', async () => {
  const { broker, owned, other } = await setUp();
  const subscription = { groupId: other.name, memberId: 'm', topicId: owned.topicId, partitions: 1 };
  expect(await new ShareMember(broker.standalone, subscription).poll()).toBe('INVALID_REQUEST');
});

test.for(['close', 'disconnect'] as const)('the service learns that a session has ended with a %s', async (end) => {
  const { service, owned } = await setUp();
  const member = owned.member('m');
  await member.poll();
  await member[end]();
  await expect.poll(() => service.releaseMember.mock.calls).toEqual([[owned.name, 'm']]);
});

test('the service is closed with the broker', async () => {
  const { service, stop } = await setUp();
  await stop();
  expect(service.close).toHaveBeenCalled();
});
