/** A member loses and regains a partition while its TxnOffsetCommit is in flight. */
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import {
  ConsumerGroupHeartbeat,
  ErrorCode,
  OffsetFetch,
  TxnOffsetCommit,
  type Api,
  type ResponseOf,
} from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { parseBrokers } from '../../bootstrap.ts';
import { Cluster } from '../../cluster/cluster.ts';
import { KafkaError } from '../../kafka-error.ts';
import { Producer } from '../../producer/producer.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';
import { Consumer } from '../consumer.ts';
import type { ConsumerOptions } from '../options.ts';

/** Delays the first TxnOffsetCommit and fakes a fencing error, until the member has refetched its offsets. */
class SlowCommit extends Cluster {
  step: 'reading' | 'committing' | 'lost' | 'back' = 'reading';
  /** Runs before the member loses its partition. */
  whenCommitting: () => Promise<unknown> = () => Promise.resolve();
  /** Runs after the member has refetched its offsets and before the TxnOffsetCommit is sent. */
  whenBack: () => Promise<void> = () => Promise.resolve();
  readonly #back = Promise.withResolvers<void>();

  override async requestOnce<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.requestOnce<A>>
  ): Promise<ResponseOf<A>> {
    const { name } = args[1];
    if (name === TxnOffsetCommit.name && this.step === 'reading') {
      await this.whenCommitting();
      this.step = 'committing';
      await this.#back.promise;
      await this.whenBack();
    }
    const response = await super.requestOnce<A>(...args);
    if (name === ConsumerGroupHeartbeat.name && this.step === 'committing') {
      this.step = 'lost';
      return Object.assign({}, response, { errorCode: ErrorCode.FENCED_MEMBER_EPOCH });
    }
    if (name === OffsetFetch.name && this.step === 'lost') {
      this.step = 'back';
      this.#back.resolve();
    }
    return response;
  }
}

const settings = {
  'group.consumer.min.heartbeat.interval.ms': 50,
  'group.consumer.heartbeat.interval.ms': 50,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};
const shared = shareCluster({ brokers: 1, settings });

async function start(name: string, options: Partial<ConsumerOptions>) {
  const { servers, kafka } = shared;
  await kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const bootstrap = parseBrokers(servers.bootstrap);
  const cluster = new SlowCommit({ world: createNodeWorld(), logger: silentLogger, clientId: 'slow', bootstrap });
  const producer = new Producer(cluster, { transactionalId: name });
  const common = { group: name, topics: [name], protocol: 'consumer' } as const;
  const consumer = new Consumer(cluster, { ...common, ...options }, () => undefined);
  const handled: string[] = [];
  const handle = (batch: Iterable<{ value: unknown }>): void => {
    for (const { value } of batch) handled.push(String(value));
  };
  const write = (): Promise<unknown> => kafka.producer().send(name, [{ value: 'a' }, { value: 'b' }]);
  const transform = (): Promise<void> => consumer.transform(producer, handle, { maxMessages: 1 });
  const close = async (): Promise<void> => {
    for (const part of [consumer, producer, cluster]) await part[Symbol.asyncDispose]();
  };
  return { kafka, cluster, consumer, handled, write, transform, [Symbol.asyncDispose]: close };
}

test('transform does not reprocess a batch that commits after its partition was lost and reassigned', async () => {
  await using copier = await start('regained', { stopAtEnd: true });
  await copier.write();
  await copier.transform();
  expect(copier.cluster.step).toBe('back');
  expect(copier.handled).toEqual(['a', 'b']);
});

test('with from: latest and no committed offset, a reassigned partition returns to its starting offset', async () => {
  await using copier = await start('no-offset', { from: 'latest' });
  const { cluster, consumer } = copier;
  cluster.whenCommitting = copier.write;
  cluster.whenBack = () => expect.poll(() => consumer.lag()[0]?.processed).toBe(2);
  const running = copier.transform();
  await expect.poll(() => copier.handled).toEqual(['a', 'b']);
  await consumer.close();
  await running;
});

test('with from: latest and an out-of-range committed offset, an aborted position commit skips nothing', async () => {
  await using copier = await start('deleted', { from: 'latest' });
  const { kafka, cluster, consumer, handled } = copier;
  await copier.write();
  await kafka.admin.alterConsumerGroupOffsets('deleted', { deleted: { 0: 0 } });
  await kafka.admin.deleteRecords({ deleted: { 0: 2 } });
  // Lose the commit, and delay the new buffer's offset lookup until the producer recovers from that.
  const recovering = Promise.withResolvers<void>();
  const request = cluster.request.bind(cluster);
  let isLost = false;
  vi.spyOn(cluster, 'request').mockImplementation(async (target, api, body, options) => {
    if (isLost && ['EndTxn', 'InitProducerId'].includes(api.name)) recovering.resolve();
    if (api.name === 'EndTxn' && !isLost) {
      isLost = true;
      throw new KafkaError('TIMED_OUT', 'EndTxn timed out');
    }
    const response = await request(target, api, body, options);
    if (api.name === OffsetFetch.name && cluster.step === 'back') await recovering.promise;
    return response;
  });
  const running = copier.transform();
  await expect.poll(() => consumer.lag()[0]?.processed).toBe(2);
  await copier.write();
  await expect.poll(() => consumer.lag()[0]?.processed).toBe(4);
  expect(handled).toEqual(['a', 'b']);
  await consumer.close();
  await running;
});

test('a lost and reassigned partition is not revoked until its in-flight transaction has ended', async () => {
  const seen: string[] = [];
  await using copier = await start('revoked', { onRevoked: () => void seen.push('revoked') });
  copier.cluster.whenBack = async () => {
    await Promise.race([copier.consumer.close(), pause(200)]);
    seen.push('offset sent');
  };
  await copier.write();
  await copier.transform();
  await copier.consumer.close();
  expect(seen).toEqual(['offset sent', 'revoked']);
});
