import { allowAll, type Authorizer } from '@tidelog/security';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ShareBroker } from '../testing/share-broker.ts';
import { acknowledgement } from '../testing/share-member.ts';

let broker: ShareBroker;
let denied = '';

const authorizer: Authorizer = {
  ...allowAll,
  allowsAll: false,
  authorize: (_context, operation) => operation !== denied,
};

beforeAll(async () => void (broker = await ShareBroker.start(authorizer)));
afterAll(async () => {
  broker.disconnectAll();
  await broker.stop();
});

test('a member without WRITE on the dead-letter topic can neither fetch nor reject records', async () => {
  denied = '';
  const queue = await broker.createQueue();
  await queue.add(2);
  denied = 'WRITE';
  const member = queue.member('a');
  expect(await member.fetch({ maxRecords: 2 })).toBe('0-1#1');
  broker.configure('GROUP', queue.name, { 'errors.deadletterqueue.topic.name': 'dlq.payments' });
  expect(await member.acknowledge(acknowledgement('REJECT', 0, 1))).toBe('TOPIC_AUTHORIZATION_FAILED');
  expect(await queue.member('b').fetch()).toBe('TOPIC_AUTHORIZATION_FAILED');
  expect(queue.stats?.archiving).toBe(0);
});
