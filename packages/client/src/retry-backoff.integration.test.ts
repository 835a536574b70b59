/** Tests that `retryBackoffMs` applies to the requests that producers and consumers retry on their own. */
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { ErrorCode, type Api, type ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { parseBrokers } from './bootstrap.ts';
import { Cluster } from './cluster/cluster.ts';
import { Consumer } from './consumer/consumer.ts';
import { Producer } from './producer/producer.ts';
import { shareCluster } from './testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1 });
const retryBackoffMs = 300;

/** Sets every error code in a response. */
function setErrorCodes(value: unknown, errorCode: ErrorCode): void {
  if (typeof value !== 'object' || value === null) return;
  if ('errorCode' in value && !('responses' in value)) value.errorCode = errorCode;
  for (const field of Object.values(value)) if (Array.isArray(field)) field.map((one) => setErrorCodes(one, errorCode));
}

test.concurrent.each([
  ['Produce', ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, 'consumer'],
  ['Fetch', ErrorCode.KAFKA_STORAGE_ERROR, 'consumer'],
  ['ConsumerGroupHeartbeat', ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'consumer'],
  ['JoinGroup', ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'classic'],
] as const)('%s is retried after retryBackoffMs', async (name, errorCode, protocol) => {
  const sentAt: number[] = [];
  class FailingOnce extends Cluster {
    override async requestOnce<A extends Api>(
      ...args: Parameters<typeof Cluster.prototype.requestOnce<A>>
    ): Promise<ResponseOf<A>> {
      const isFirst = args[1].name === name && sentAt.push(performance.now()) === 1;
      const response = await super.requestOnce<A>(...args);
      if (isFirst) setErrorCodes(response, errorCode);
      return response;
    }
  }
  await shared.kafka.admin.createTopics({ [name]: { partitions: 1 } });
  const common = { world: createNodeWorld(), logger: silentLogger, clientId: name, retryBackoffMs };
  await using cluster = new FailingOnce({ ...common, bootstrap: parseBrokers(shared.servers.bootstrap) });
  await using producer = new Producer(cluster);
  await producer.send(name, { value: 'once' });
  const options = { group: name, protocol, topics: [name], from: 'earliest', stopAtEnd: true } as const;
  await using consumer = new Consumer(cluster, options, () => undefined);
  const seen: string[] = [];
  for await (const { value } of consumer) seen.push(String(value));
  expect(seen).toEqual(['once']);
  const [first = 0, second = 0] = sentAt;
  // Jitter shortens a delay by up to 20%.
  expect(second - first).toBeGreaterThan(0.75 * retryBackoffMs);
});
