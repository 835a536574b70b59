import { newPartition } from '@tidelog/metadata';
import { ErrorCode, isRetriable, JoinGroup, SyncGroup } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { pause } from '../../testing/client.ts';
import { StandaloneBroker } from '../../testing/standalone-broker.ts';

test('JoinGroup and SyncGroup stop waiting for other members when their connection closes', async () => {
  const broker = await StandaloneBroker.start();
  onTestFinished(() => broker.stop());
  const groupId = 'g';
  const topicId = 'OOOOOOOOOOOOOOOOOOOOOA';
  const partition = newPartition({ topicId, partitionId: 0, replicas: [1] });
  broker.commit({ type: 'topic', name: '__consumer_offsets', topicId }, partition);
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
  const request = { groupId, sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000, protocolType: 'other', protocols };
  const join = (memberId: string, context = {}) =>
    broker.request(JoinGroup, { ...request, memberId }, { apiVersion: 3, ...context });
  let leader = await join('');
  for (; isRetriable(leader.errorCode); leader = await join('')) await pause(1);
  const [{ memberId, generationId }] = await Promise.all([join(''), join(leader.memberId)]);
  const closed = { onClose: (callback: () => void) => callback() };
  const synced = await broker.request(SyncGroup, { groupId, memberId, generationId, assignments: [] }, closed);
  expect(synced.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  expect((await join('', closed)).errorCode).toBe(ErrorCode.NOT_COORDINATOR);
});
