/** Tests for changing transaction.version while producers are running. */
import { EndTxn, Produce } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { Kafka } from '../kafka.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const feature = 'transaction.version';
const shared = shareCluster({ brokers: 1 });

async function changeTo(level: number): Promise<void> {
  const { admin } = shared.kafka;
  const levelNow = async (): Promise<number> => (await admin.describeFeatures())[feature]?.level ?? 0;
  await admin.updateFeatures({ [feature]: level }, level < (await levelNow()) ? { downgrade: 'safe' } : {});
  await expect.poll(levelNow).toBe(level);
}

async function committedIn(topic: string): Promise<string[]> {
  const seen: string[] = [];
  for await (const { value } of shared.kafka.consumer({ topics: [topic], stopAtEnd: true })) seen.push(String(value));
  return seen.sort();
}

/** Waits until the transaction's markers are written, and checks that no partition still has it open. */
async function expectEnded(name: string, state: string): Promise<void> {
  const { admin } = shared.kafka;
  await expect.poll(async () => (await admin.describeTransactions([name]))[name]?.state).toBe(state);
  const producers = Object.values((await admin.describeProducers({ [name]: [0, 1] }))[name] ?? {}).flat();
  expect(producers.map(({ openSinceOffset }) => openSinceOffset)).toEqual([null, null]);
}

const changes = [
  { from: 0, to: 2 },
  { from: 1, to: 2 },
  { from: 2, to: 1 },
  { from: 2, to: 0 },
];

test.each(changes)('an open transaction commits across a change from $from to $to', async ({ from, to }) => {
  const name = `commits-${from}-${to}`;
  await changeTo(from);
  await shared.kafka.admin.createTopics({ [name]: { partitions: 2 } });
  const versions = new Map<string, number | undefined>();
  const onCompleted = ({ api, version }: RequestEvent): void => void versions.set(api.name, version);
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, requestListener: { onCompleted } });
  const producer = kafka.producer({ transactionalId: name });
  await producer.transaction(async (transaction) => {
    await transaction.send(name, { partition: 0, value: 'a' });
    await changeTo(to);
    await transaction.send(name, { partition: 0, value: 'b' });
    await transaction.send(name, { partition: 1, value: 'c' });
    await transaction.commitOffsets(name, [{ topic: name, partition: 0, offset: 1 }]);
  });
  await producer.transaction((transaction) => transaction.send(name, { partition: 0, value: 'd' }));
  const usesOldProtocol = [versions.get(Produce.name) === 11, versions.get(EndTxn.name) === 4];
  expect(usesOldProtocol).toEqual([from < 2, from < 2]);

  const onPurpose = producer.transaction(async (transaction) => {
    await transaction.send(name, { partition: 1, value: 'aborted' });
    throw new Error('deliberate abort');
  });
  await expect(onPurpose).rejects.toThrow('deliberate abort');
  // After an abort, a producer on the old protocol reinitializes and reads the feature level again.
  await producer.transaction((transaction) => transaction.send(name, { partition: 1, value: 'e' }));
  expect(versions.get(EndTxn.name)).toBe(5);
  await expectEnded(name, 'CompleteCommit');
  expect(await committedIn(name)).toEqual(['a', 'b', 'c', 'd', 'e']);
});

test.each(changes)('a new producer fences the old one across a change from $from to $to', async ({ from, to }) => {
  const name = `fences-${from}-${to}`;
  await changeTo(from);
  await shared.kafka.admin.createTopics({ [name]: { partitions: 2 } });
  await using kafka = new Kafka(shared.servers.bootstrap);
  let rejection: unknown;
  const open = kafka.producer({ transactionalId: name }).transaction(async (transaction) => {
    await Promise.all([0, 1].map((partition) => transaction.send(name, { partition, value: 'aborted' })));
    await changeTo(to);
    await kafka.producer({ transactionalId: name }).transaction((next) => next.send(name, { value: 'young' }));
    rejection = await transaction.send(name, { partition: 0, value: 'late' }).catch((error: unknown) => error);
  });
  await expect(open).rejects.toMatchObject({ code: 'PRODUCER_FENCED', fatal: true });
  expect(rejection).toMatchObject({ code: 'INVALID_PRODUCER_EPOCH' });
  await expectEnded(name, 'CompleteCommit');
  expect(await committedIn(name)).toEqual(['young']);
});
