import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test.each([false, true])('an unreachable broker delays only its own partitions (stopAtEnd: %s)', async (stopAtEnd) => {
  const cluster = new LinkedCluster(3);
  const writer = cluster.client('writer');
  const reader = cluster.client('reader', { brokers: ['n1:9092'] });
  cluster.sim.network.link('reader', 'n3').cut();
  await cluster.run(async () => {
    await cluster.sleep(5000);
    const replicas = { led: [3, 1], followed: [1, 3], unconfirmed: [1, 3], unrelated: [1, 2] };
    for (const [topic, brokers] of Object.entries(replicas)) {
      await writer.admin.createTopics({ [topic]: { assignment: [brokers] } });
      await writer.producer().send(topic, [{ value: 'deleted' }, { value: 'kept' }]);
      await writer.admin.deleteRecords({ [topic]: { 0: 1 } });
    }
    const consumer = reader.consumer({ topics: Object.keys(replicas), stopAtEnd });
    const received: string[] = [];
    void consumer.run(({ topic }) => received.push(topic));
    const nextReceived = () => cluster.sleep(3000).then(() => received.splice(0).sort());
    expect(await nextReceived()).toEqual(['followed', 'unconfirmed', 'unrelated']);

    consumer.seek('followed', 0, 'earliest');
    expect(await nextReceived()).toEqual(['followed']);

    consumer.seek('unconfirmed', 0, 9);
    consumer.seek('unrelated', 0, 9);
    consumer.seek('followed', 0, 0);
    expect(await nextReceived()).toEqual(['followed', 'unrelated']);
  });
});
