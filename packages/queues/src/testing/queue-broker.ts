/** A test fixture: a standalone broker that leads one queue, and the requests of that queue's clients. */
import { Chunks, must, type Uuid } from '@tidelog/base';
import { Broker, type Replica } from '@tidelog/broker';
import { ShareBroker, until } from '@tidelog/broker/testing';
import {
  AddJobs,
  AlterQueue,
  buildBatch,
  DescribeQueue,
  FetchJobs,
  QueueAction,
  recordsOf,
  type RequestInputOf,
} from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import { onTestFinished } from 'vitest';
import { addQueues } from '../add-queues.ts';
import type { QueueManager } from '../queue-manager.ts';
import { jobOf, lockMs } from './scenario.ts';

export const queue = 'jobs';

type Fields<A extends typeof AddJobs | typeof AlterQueue | typeof FetchJobs> = Partial<RequestInputOf<A>>;

export class QueueBroker {
  readonly broker: ShareBroker;
  readonly queues: QueueManager;
  readonly topicId: Uuid;
  #nextToken = 0;

  private constructor(broker: ShareBroker, queues: QueueManager, topicId: Uuid) {
    this.broker = broker;
    this.queues = queues;
    this.topicId = topicId;
  }

  static async start(authorizer?: Authorizer): Promise<QueueBroker> {
    let queues: QueueManager | undefined;
    const broker = await ShareBroker.start(authorizer, (options) => {
      const created = new Broker(options);
      queues = addQueues(created, options);
      return created;
    });
    onTestFinished(() => broker.stop());
    const configs = { 'job.queue.enable': true, 'cleanup.policy': 'compact' };
    const topicId = await broker.createTopic(queue, { configs });
    await until(() => queues?.stats().length === 1, 'the queue to load');
    return new QueueBroker(broker, must(queues), topicId);
  }

  get replica(): Replica {
    return must(this.broker.standalone.broker.replicas.get(queue, 0));
  }

  readonly request: ShareBroker['standalone']['request'] = async (...args) => {
    const response = await this.broker.standalone.request(...args);
    this.queues.checkInvariants();
    return response;
  };

  readonly add = (requestId: number, ids: string[], fields: Fields<typeof AddJobs> = {}) => {
    const records = Chunks.of(buildBatch({ records: ids.map(jobOf) }));
    return this.request(AddJobs, { queue, requestId, records, ...fields });
  };

  readonly alter = (action: keyof typeof QueueAction, fields: Fields<typeof AlterQueue> = {}) =>
    this.request(AlterQueue, { queue, action: QueueAction[action], ...fields });

  /** Sends a worker's request. `ids` has the IDs in the response's records. */
  readonly fetch = async (fields: Fields<typeof FetchJobs> = {}) => {
    const request = { queue, workerId: 'w', lockMs, maxJobs: 10, nextToken: this.#nextToken, held: [], outcomes: [] };
    this.#nextToken += request.maxJobs;
    const response = await this.request(FetchJobs, { ...request, ...fields });
    const ids = response.records === null ? [] : Array.from(recordsOf(response.records), ({ key }) => String(key));
    return { ...response, ids };
  };

  readonly status = async () => (await this.request(DescribeQueue, { queue })).status;

  /** Starts a new leader epoch, in which the queue is loaded from its log. */
  async failOver(): Promise<void> {
    await until(() => this.replica.highWatermark === this.replica.nextOffset, 'the last append');
    const former = this.queues.get(queue);
    this.broker.standalone.commit({ type: 'partitionChange', topicId: this.topicId, partitionId: 0, leader: 1 });
    await until(() => this.queues.get(queue) !== former && this.queues.stats().length === 1, 'the queue to load');
  }

  /** Adds an in-sync follower that never fetches, so that no further write is committed. */
  async stopReplication(): Promise<void> {
    const { standalone } = this.broker;
    standalone.register(2);
    standalone.commit({
      type: 'partitionChange',
      topicId: this.topicId,
      partitionId: 0,
      replicas: [1, 2],
      isr: [1, 2],
    });
    await until(() => this.replica.inSyncReplicas.length === 2, 'the follower');
  }
}
