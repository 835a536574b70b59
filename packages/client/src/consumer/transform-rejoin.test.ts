/** A member loses a partition and has it again while the offset of its transaction is on its way (seed 25002263). */
import { createNodeWorld, silentLogger } from '@tidelog/core';
import {
  ConsumerGroupHeartbeat,
  ErrorCode,
  OffsetFetch,
  TxnOffsetCommit,
  type Api,
  type ResponseOf,
} from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { parseBrokers } from '../bootstrap.ts';
import { Cluster } from '../cluster/cluster.ts';
import { Kafka } from '../kafka.ts';
import { Producer } from '../producer/producer.ts';
import { Consumer } from './consumer.ts';

/** Holds the first offset back until the member, which the group has kept all along, has asked where to begin again. */
class SlowCommit extends Cluster {
  step: 'reading' | 'committing' | 'lost' | 'back' = 'reading';
  readonly #back = Promise.withResolvers<void>();

  override async send<A extends Api>(...args: Parameters<typeof Cluster.prototype.send<A>>): Promise<ResponseOf<A>> {
    const { name } = args[1];
    if (name === TxnOffsetCommit.name && this.step === 'reading') {
      this.step = 'committing';
      await this.#back.promise;
    }
    const answer = await super.send<A>(...args);
    if (name === ConsumerGroupHeartbeat.name && this.step === 'committing') {
      this.step = 'lost';
      return { ...answer, errorCode: ErrorCode.FENCED_MEMBER_EPOCH };
    }
    if (name === OffsetFetch.name && this.step === 'lost') {
      this.step = 'back';
      this.#back.resolve();
    }
    return answer;
  }
}

test('what that transaction commits is not transformed a second time', { timeout: 60_000 }, async () => {
  const settings = { 'group.consumer.min.heartbeat.interval.ms': 50, 'group.consumer.heartbeat.interval.ms': 50 };
  await using servers = await createCluster({ settings });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ from: {} });
  await kafka.producer().send('from', [{ value: 'a' }, { value: 'b' }]);
  const bootstrap = parseBrokers(servers.bootstrap);
  await using cluster = new SlowCommit({ world: createNodeWorld(), logger: silentLogger, clientId: 'slow', bootstrap });
  await using producer = new Producer(cluster, { transactionalId: 'copier' });
  const options = { group: 'copiers', topics: ['from'], stopAtEnd: true, protocol: 'consumer' } as const;
  await using consumer = new Consumer(cluster, options, () => undefined);
  const handled: string[] = [];
  const handle = (batch: Iterable<{ value: unknown }>): void => {
    for (const { value } of batch) handled.push(String(value));
  };
  await consumer.transform(producer, handle, { maxMessages: 1 });
  expect(cluster.step).toBe('back');
  expect(handled).toEqual(['a', 'b']);
});
