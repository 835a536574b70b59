/** A broker is down while a tombstone or a transaction marker is written and expires. It then becomes the leader. */
import { must } from '@tidelog/base';
import { batchesOf } from '@tidelog/protocol';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually } from '../testing/backed-up-cluster.ts';

const topics = ['deleted', 'aborted', 'committed'];
const compacted = { 'cleanup.policy': 'compact', 'delete.retention.ms': 0, 'max.compaction.lag.ms': 1 };

/** Returns the offsets of the batches with records in node 2's log. */
async function offsetsIn(cluster: BackedUpCluster, topic: string): Promise<number[]> {
  const log = must(cluster.node(2).broker?.broker.replicas.get(topic, 0)?.log);
  const offsets: number[] = [];
  for (let offset = 0; offset < log.logEndOffset;) {
    const outcome = await log.read({ offset, maxBytes: 1e6, minOneBatch: true, upTo: log.logEndOffset });
    if (outcome.kind !== 'data') throw new Error(`cannot read ${topic} at offset ${offset}`);
    for (const { header } of batchesOf(outcome.records)) {
      if (header.recordCount > 0) offsets.push(header.baseOffset);
      offset = header.nextOffset;
    }
  }
  return offsets;
}

test.for([{ isTiered: false }, { isTiered: true }])(
  'the returned broker serves no deleted, aborted or outdated value: %o',
  async ({ isTiered }) => {
    await using cluster = await BackedUpCluster.create(new MemoryBucket(), 3, {
      'min.insync.replicas': 1,
      'transaction.state.log.replication.factor': 3,
      'transaction.state.log.min.isr': 1,
      'log.cleaner.backoff.ms': 3_600_000,
    });
    cluster.voters = [1];
    await cluster.start();
    const { kafka } = cluster;
    const config = { ...compacted, 'remote.storage.enable': isTiered };
    await kafka.admin.createTopics(
      Object.fromEntries(topics.map((topic) => [topic, { assignment: [[2, 3]], config }])),
    );
    await using plain = kafka.producer({ idempotent: false });
    await using aborting = kafka.producer({ transactionalId: 'aborting' });
    await using committing = kafka.producer({ transactionalId: 'committing' });
    for (const topic of topics) await plain.send(topic, { key: 'key', value: 'good' });
    await plain.send('deleted', { key: 'key', value: 'secret' });

    // Node 3 misses offset 2 of each topic: the commit marker, the abort marker and the tombstone.
    const aborted = aborting.transaction(async (outer) => {
      await outer.send('aborted', { key: 'key', value: 'poison' });
      await committing.transaction(async (inner) => {
        await inner.send('committed', { key: 'key', value: 'outdated' });
        await cluster.stop(3);
      });
      throw new Error('abort');
    });
    await expect(aborted).rejects.toThrow('abort');
    await plain.send('deleted', { key: 'key', value: null });
    await committing.transaction((transaction) => transaction.send('committed', { key: 'key', value: 'good' }));
    // Without the abort marker, this commit would include the aborted record.
    await aborting.transaction((transaction) => transaction.send('aborted', { key: 'next', value: 'next' }));
    for (const topic of topics) {
      await eventually(async () => {
        await plain.send(topic, { key: 'filler', value: 'filler' });
        await cluster.node(2).store.cleaner.cleanAll();
        return (await offsetsIn(cluster, topic)).includes(2);
      }).toBe(false);
    }

    await cluster.start(3);
    for (const topic of topics) await eventually(() => cluster.partition(topic)?.isr.length).toBe(2);
    await cluster.stop(2);
    const values = await Array.fromAsync(topics, async (topic) => [...new Set(await cluster.consume(topic))]);
    expect(values).toEqual([['filler'], ['good', 'next', 'filler'], ['good', 'filler']]);
  },
);
