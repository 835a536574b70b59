/** Lists and creates queues. Concurrent creations share one ListQueues and one CreateTopics request. */
import { getOrCreate } from '@tidelog/base';
import { BatchSender } from '@tidelog/net';
import { ListQueues } from '@tidelog/protocol';
import type { Admin } from '../admin/admin.ts';
import { checkCount, maxInt16 } from '../admin/arguments.ts';
import { settle } from '../admin/items.ts';
import type { CallOptions } from '../call-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { hasCode, KafkaError } from '../kafka-error.ts';

/** Small segments and short-lived tombstones free the space of finished jobs soon, and keep a replay short. */
const topicConfig = {
  'job.queue.enable': true,
  'cleanup.policy': 'compact',
  'segment.bytes': 4 * 1024 * 1024,
  'segment.ms': 3_600_000,
  'min.cleanable.dirty.ratio': 0.2,
  'max.compaction.lag.ms': 86_400_000,
  'delete.retention.ms': 600_000,
};

/** Keeps a CreateTopics request far below the controller's limits, and short for the other requests that it delays. */
const maxQueuesPerRequest = 100;

interface Creation {
  readonly name: string;
  readonly replicationFactor: number | undefined;
  readonly result: PromiseWithResolvers<void>;
}

export class QueueCreator {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  readonly #onCreated: () => void;
  readonly #sender: BatchSender<Creation>;
  /** The creations that are queued or in flight, by name. */
  readonly #pending = new Map<string, Promise<void>>();

  /** `onCreated` is called after each request that has created a queue. */
  constructor(cluster: Cluster, admin: Admin, onCreated: () => void) {
    this.#cluster = cluster;
    this.#admin = admin;
    this.#onCreated = onCreated;
    const { world } = cluster;
    this.#sender = new BatchSender({ world, maxItems: maxQueuesPerRequest, send: (batch) => this.#send(batch) });
  }

  /** Creates the queue's topic unless it exists. */
  create(name: string, replicationFactor: number | undefined): Promise<void> {
    // An invalid argument would fail the whole request.
    checkCount(
      { action: `Cannot create queue ${name}`, name: 'replicationFactor', value: replicationFactor ?? 1 },
      maxInt16,
    );
    return getOrCreate(this.#pending, name, () => {
      const result = Promise.withResolvers<void>();
      this.#sender.add({ name, replicationFactor, result });
      return result.promise.finally(() => this.#pending.delete(name));
    });
  }

  async #send(creations: readonly Creation[]): Promise<void> {
    try {
      const failures = await this.#createMissing(creations);
      for (const { name, result } of creations) {
        const error = failures.get(name);
        if (error === undefined || error.code === 'TOPIC_ALREADY_EXISTS') result.resolve();
        else result.reject(explainDenied(name, error));
      }
    } catch (error) {
      for (const { result } of creations) result.reject(error);
    }
  }

  /** Returns the errors by name. */
  async #createMissing(creations: readonly Creation[]): Promise<Map<string, KafkaError>> {
    // This also fails with a clear error on a cluster without job queues.
    const existing = new Set(await listQueues(this.#cluster, {}));
    const topics = creations
      .filter(({ name }) => !existing.has(name))
      .map(({ name, replicationFactor }) => [name, { partitions: 1, replicationFactor, config: topicConfig }] as const);
    if (topics.length === 0) return new Map();
    const { results, failures } = await settle(this.#admin.createTopics(Object.fromEntries(topics)));
    if (Object.keys(results).length > 0) this.#onCreated();
    return new Map(Object.entries(failures));
  }
}

export async function listQueues(cluster: Cluster, options: CallOptions): Promise<string[]> {
  const response = await cluster.request(routeTo.anyBroker, ListQueues, {}, options).catch(explainUnsupported);
  return response.queues.sort();
}

export function explainUnsupported(cause: unknown): never {
  if (!hasCode(cause, 'UNSUPPORTED_VERSION')) throw cause;
  const text = 'The cluster does not support job queues, which require Tidelog. On Apache Kafka, use shareConsumer()';
  throw new KafkaError('UNSUPPORTED_VERSION', text, { cause });
}

function explainDenied(name: string, error: KafkaError): KafkaError {
  if (error.code !== 'TOPIC_AUTHORIZATION_FAILED') return error;
  const grant = `tidelog security acls create --allow-principal User:NAME --operation Create --topic ${name}`;
  const text = `Cannot create queue ${name}: ${error.code}. Call queue.setUp() as an administrator, or run: ${grant}`;
  return new KafkaError(error.code, text, { cause: error });
}
