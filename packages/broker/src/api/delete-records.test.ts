import { expect, onTestFinished, test } from 'vitest';
import { DeleteRecords } from '@tidelog/protocol';
import { produce } from '../testing/client.ts';
import { TestCluster } from '../testing/test-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';

test('the log start that was answered is where a leader finds it after a crash', async () => {
  const cluster = await TestCluster.start({ brokers: 1 });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  const broker = cluster.broker(1);
  await produce(broker, { topicId, values: ['a', 'b', 'c'] });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await broker.request(DeleteRecords, { topics, timeoutMs: 5000 });
  const checkpoint = broker.world.disk.readFile(`${broker.directory}/log-start-offset-checkpoint`);
  expect(checkpoint.toString()).toContain('events 0 2\n');
});
