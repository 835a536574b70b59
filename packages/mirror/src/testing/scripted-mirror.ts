/** A fixture for unit tests: a claimed journal and one started partition, between two `ScriptedBroker`s. */
import { ScriptedBroker } from '@tidelog/client/testing/scripted-broker';
import { silentLogger } from '@tidelog/base';
import { onTestFinished } from 'vitest';
import { firstCheckpoint } from '../core/checkpoint.ts';
import { Journal } from '../journal.ts';
import type { MirrorOptions } from '../options.ts';

type BrokerOptions = Parameters<typeof ScriptedBroker.start>[0];

/** The copy of `orders-0` begins at `sourceStart`. `brokerOptions` applies to both sides. */
export async function scriptedMirror({ sourceStart = 0, keepsOffsets = false } = {}, brokerOptions?: BrokerOptions) {
  const from = await ScriptedBroker.start(brokerOptions);
  const to = await ScriptedBroker.start(brokerOptions);
  const options: MirrorOptions = {
    source: from.kafka,
    target: to.kafka,
    name: 'test',
    intervalMs: 60_000,
    logger: silentLogger,
  };
  const journal = new Journal(options);
  onTestFinished(() => journal.close());
  await journal.claim({ id: to.topicIdOf('owner') });
  for (const { kafka } of [from, to]) await kafka.cluster.topicMetadata('orders');

  const source = { topic: 'orders', partition: 0, topicId: from.topicIdOf('orders') };
  const targetId = to.topicIdOf('orders');
  const copy = { targetPartition: 0, producerId: 7, sourceStart, targetEnd: 0, keepsOffsets };
  const partition = journal.add(source, targetId, firstCheckpoint(copy, undefined));
  await journal.save();
  to.writes.length = 0;
  /** Reads the journal as the next process would. */
  const reload = (): Promise<Journal> => new Journal(options).load();
  return { from, to, options, journal, partition, reload };
}
