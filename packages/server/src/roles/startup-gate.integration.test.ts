import { Kafka } from '@tidelog/client';
import { must, silentLogger } from '@tidelog/base';
import { diagnose, examineCluster, queryBroker } from '@tidelog/operations';
import { Metadata } from '@tidelog/protocol';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { BackedUpCluster, eventually } from '../testing/backed-up-cluster.ts';

test('a broker serves doctor once it has registered, and clients only once it is unfenced', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'broker.session.timeout.ms': 86_400_000 });
  const { store, broker } = cluster.node();
  const address = must(broker?.listeners.get('PLAINTEXT'));
  const logged = (): string => JSON.stringify(cluster.lines);
  cluster.kill();
  cluster.lines.length = 0;
  // The broker stays fenced while the write of its epoch hangs.
  const write = Promise.withResolvers<void>();
  const prototype = Object.getPrototypeOf(store.syncedEpoch) as typeof store.syncedEpoch;
  using _ = vi.spyOn(prototype, 'save').mockReturnValue(write.promise);
  const started = cluster.start();
  await eventually(logged).toContain('registered with epoch');

  await expect(cluster.send(Metadata, { topics: [] })).rejects.toMatchObject({ name: 'NetworkError' });
  expect(logged()).toContain('It has registered, but is still fenced');
  await using kafka = new Kafka({ brokers: `${address.host}:${address.port}`, logger: silentLogger });
  const findings = diagnose(await examineCluster([address], () => queryBroker(kafka.cluster)));
  expect(JSON.stringify(findings)).toContain('Broker 1 is running (state: fenced) but fenced');

  write.resolve();
  await started;
  await eventually(() => cluster.send(Metadata, { topics: [] })).toMatchObject({ brokers: [{ nodeId: 1 }] });
});
