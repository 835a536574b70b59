import type { Reading } from '@tidelog/base';
import { expect, test } from 'vitest';
import { readableMetrics } from './testing/readable-metrics.ts';
import { TestController } from './testing/test-controller.ts';
import { TopicMetrics } from './topic-metrics.ts';

test('a deleted topic stops counting toward the per-topic metrics limit but stays in the totals', () => {
  const metrics = readableMetrics();
  const read = (): Reading => metrics.read('kafka_server_brokertopicmetrics_bytesin_total');
  const controller = new TestController();
  const topicMetrics = new TopicMetrics(metrics, () => controller.image);
  const shown = (topic?: string): number | undefined =>
    Array.from(read() as Iterable<readonly [{ topic?: string }, number]>).find(([one]) => one.topic === topic)?.[1];
  const create = (name: string, i: number): void => {
    controller.createTopic({ name, topicId: `${i}`.padStart(21, 'T').concat('Q'), replicas: [[1]] });
  };
  for (let i = 0; i < 1000; i++) {
    create(`t${i}`, i);
    topicMetrics.of(`t${i}`).bytesIn += 1;
  }
  create('late', 1000);
  topicMetrics.of('late').bytesIn += 1;
  expect([shown('t7'), shown('late'), shown()]).toEqual([1, undefined, 1001]);
  controller.commit({ type: 'removeTopic', topicId: '7'.padStart(21, 'T').concat('Q') });
  topicMetrics.of('late').bytesIn += 1;
  expect([shown('t7'), shown('late'), shown()]).toEqual([undefined, 1, 1002]);
});

test('a topic that is deleted and recreated between two scrapes starts with new counters', () => {
  const controller = new TestController();
  const topicMetrics = new TopicMetrics(readableMetrics(), () => controller.image);
  const oldId = '1'.padStart(21, 'T').concat('Q');
  const newId = '2'.padStart(21, 'T').concat('Q');
  controller.createTopic({ name: 'orders', topicId: oldId, replicas: [[1]] });
  topicMetrics.of('orders').bytesIn += 100;
  controller.commit({ type: 'removeTopic', topicId: oldId });
  controller.createTopic({ name: 'orders', topicId: newId, replicas: [[1]] });
  expect(topicMetrics.of('orders').bytesIn).toBe(0);
});
