/** Tests a leader that has copied a log from which compaction had removed the last batches of forgotten producers. */
import { Chunks, must, StateLimit } from '@tidelog/base';
import { ProducerLimit } from '@tidelog/log';
import { buildBatch, ErrorCode, Produce } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { until } from '../testing/client.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const { NONE, NOT_ENOUGH_REPLICAS: retry, MESSAGE_TOO_LARGE, OUT_OF_ORDER_SEQUENCE_NUMBER } = ErrorCode;
const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: ScriptedCluster;

afterEach(() => cluster.stop());

const partition = () => must(cluster.controller.image.topics.partition(topicId, 0));
const logOn = (id: number) => must(cluster.broker(id).replicas.getById(topicId, 0)?.log);

/** Sends one record with an old timestamp. Only a producer's first record has a key of its own. */
async function send(
  baseSequence: number,
  { producerId = 0, bytes = 1, brokerId = partition().leader } = {},
): Promise<number> {
  const key = Buffer.from(baseSequence === 0 ? `own-${producerId}` : 'shared');
  const records = [{ key, value: Buffer.alloc(bytes), timestamp: 1 }];
  const batch = Chunks.of(buildBatch({ records, producerId, producerEpoch: 0, baseSequence }));
  const topicData = [{ name: 'table', topicId, partitionData: [{ index: 0, records: batch }] }];
  const { responses } = await cluster.broker(brokerId).request(Produce, { acks: 1, timeoutMs: 5000, topicData });
  return must(responses[0]?.partitionResponses[0]).errorCode;
}

const sendEach = (...sequences: number[]): Promise<number[]> => Array.fromAsync(sequences, (one) => send(one));

/** The producers write the sequences 0 and 1. Broker 2 gets only the first, and becomes the leader. */
async function start({ cause = 'expiry', producers = 1, restarts = false } = {}): Promise<void> {
  cluster = await ScriptedCluster.start({ brokers: 2, log: { cleanupPolicy: ['compact'], maxMessageBytes: 1000 } });
  cluster.controller.createTopic({ name: 'table', topicId, replicas: [[1]] });
  await until(() => cluster.broker(1).replicas.isSettled, 'the log to open');
  for (let producerId = 0; producerId < producers; producerId++) {
    for (const sequence of [0, 1]) await send(sequence, { producerId });
  }
  for (let check = 0; check < 2; check++) {
    if (cause === 'expiry') await cluster.broker(1).store.expireProducers();
    else logOn(1).evictIdleProducers({ shouldEvict: true, idleSince: 0 });
  }
  for (let sequence = 0; sequence < 10; sequence++) await send(sequence, { producerId: 9999 });
  logOn(1).roll();
  expect(await cluster.broker(1).store.cleaner.cleanFilthiest()).toBe(true);
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 2] });
  await until(() => partition().isr.includes(2), 'broker 2 to join the ISR');
  if (restarts) await cluster.startBroker(2, await cluster.stopBroker(2));
  cluster.controller.elect(topicId, 0, { leader: 2 });
  await until(() => cluster.broker(2).replicas.getById(topicId, 0)?.role === 'leader', 'broker 2 to lead');
  expect(logOn(2).producers.describe()[0]).toMatchObject({ producerId: 0, lastSequence: 0 });
}

test.each([{ cause: 'expiry' }, { cause: 'eviction' }, { restarts: true }])(
  'five batches in flight are stored at their first retry: %o',
  async (options) => {
    await start(options);
    expect(await sendEach(2, 3, 4, 5, 6)).toEqual([retry, retry, retry, retry, retry]);
    expect(await sendEach(2, 3, 4, 5, 6)).toEqual([NONE, NONE, NONE, NONE, NONE]);
  },
);

test('duplicates are detected on both sides of the gap, also after a restart', async () => {
  await start();
  const end = logOn(2).nextOffset;
  expect(await sendEach(0, 2, 2, 2, 0)).toEqual([NONE, retry, NONE, NONE, NONE]);
  await cluster.startBroker(2, await cluster.stopBroker(2));
  await until(() => cluster.broker(2).replicas.getById(topicId, 0)?.role === 'leader', 'broker 2 to lead');
  expect(await sendEach(0, 2, 4, 4)).toEqual([NONE, NONE, OUT_OF_ORDER_SEQUENCE_NUMBER, OUT_OF_ORDER_SEQUENCE_NUMBER]);
  expect(logOn(2).nextOffset).toBe(end + 1);
});

test('a batch does not overtake one that was sent to the former leader', async () => {
  await start();
  expect(await sendEach(3, 2, 3, 2, 3)).toEqual([retry, retry, retry, NONE, NONE]);
});

test('a batch does not overtake one that was rejected with a retriable error', async () => {
  await start();
  cluster.controller.elect(topicId, 0, { leader: 1 });
  expect(await send(2, { brokerId: 2 })).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  cluster.controller.elect(topicId, 0, { leader: 2 });
  expect(await sendEach(3, 3, 2, 3)).toEqual([retry, retry, NONE, NONE]);
});

test('a batch does not overtake one that is split twice', async () => {
  await start();
  for (const bytes of [4000, 2000])
    expect([await send(2, { bytes }), await send(3)]).toEqual([MESSAGE_TOO_LARGE, OUT_OF_ORDER_SEQUENCE_NUMBER]);
  expect(await sendEach(2, 3)).toEqual([NONE, NONE]);
});

test('1,000 producers resume together at max.producer.ids', async () => {
  await start({ producers: 1000 });
  cluster.broker(2).store.producerRules.limit = new ProducerLimit(new StateLimit({ max: () => 1, measure: () => 1 }));
  for (const expected of [retry, NONE]) {
    const errors = await Promise.all(Array.from({ length: 1000 }, (_, producerId) => send(2, { producerId })));
    expect(new Set(errors)).toEqual(new Set([expected]));
  }
});
