/** A standalone broker with virtual time and an in-memory disk, for tests that change its state while it waits. */
import { createNodeWorld, MemoryDisk, must, randomUuid, SeededRandom, type Millis, type World } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { newPartition } from '@tidelog/metadata';
import type { PeerConnection } from '@tidelog/net';
import type { Api, RequestInputOf, ResponseInputOf, ResponseOf } from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import { Broker } from '../broker.ts';
import type { Replica } from '../replication/replica.ts';
import { batchOf } from './records.ts';
import { StandaloneBroker, type BrokerFactory } from './standalone-broker.ts';

/** Broker 1 is real, and the test responds for broker 2. Nothing runs after the test, so it needs no cleanup. */
export class VirtualBroker {
  readonly time = new VirtualTime();
  readonly world: World = {
    ...createNodeWorld(),
    clock: { ...this.time.clock, wall: () => 1_700_000_000_000 + this.time.clock.wall() },
    timers: this.time.timers,
    random: new SeededRandom(1),
    disk: new MemoryDisk({ defer: (complete) => void this.#diskReady.then(complete) }),
  };
  readonly #peerRequests = new Map<Api, (response: never) => void>();
  #diskReady = Promise.resolve();
  #standalone: StandaloneBroker | undefined;

  static async start(
    authorizer?: Authorizer,
    createBroker: BrokerFactory = (options) => new Broker(options),
  ): Promise<VirtualBroker> {
    const virtual = new VirtualBroker();
    const peer: PeerConnection = {
      send: (api) => new Promise((resolve) => void virtual.#peerRequests.set(api, resolve)),
      close: () => undefined,
    };
    const started = StandaloneBroker.start(virtual.world, authorizer, (options) => {
      return createBroker({
        ...options,
        peers: { to: (id, purpose) => (id === 2 ? peer : options.peers.to(id, purpose)) },
      });
    });
    await virtual.time.advance(50);
    virtual.#standalone = await started;
    virtual.standalone.register(2);
    return virtual;
  }

  get standalone(): StandaloneBroker {
    return must(this.#standalone);
  }

  get broker(): Broker {
    return this.standalone.broker;
  }

  /** Skips `ms`, and then lets the work finish that waits for neither a timeout nor the test. */
  settle(ms: Millis = 0): Promise<void> {
    this.time.work(ms);
    return this.time.advance(15);
  }

  /** Creates a topic with one partition, whose leader and only in-sync replica is this broker. */
  async createTopic(name: string): Promise<Replica> {
    const topicId = randomUuid(this.world.random);
    const partition = newPartition({ topicId, partitionId: 0, replicas: [1, 2] });
    this.standalone.commit({ type: 'topic', name, topicId }, { ...partition, isr: [1] });
    await this.settle();
    return must(this.broker.replicas.get(name, 0));
  }

  /** Appends one batch for each value. */
  append(replica: Replica, ...values: string[]): Promise<void> {
    for (const value of values) replica.append(batchOf([value]), { acks: 1, origin: 'coordinator' });
    return this.settle();
  }

  /** Starts a new leader epoch. */
  elect({ topicId }: Replica, leader: number, isr = [leader]): Promise<void> {
    this.standalone.commit({ type: 'partitionChange', topicId, partitionId: 0, leader, isr });
    return this.settle();
  }

  deleteTopic({ topicId }: Replica): Promise<void> {
    this.standalone.commit({ type: 'removeTopic', topicId });
    return this.settle();
  }

  /** Sends a client's request, which must not need a timeout to complete. */
  async request<A extends Api>(
    api: A,
    request: RequestInputOf<A>,
    apiVersion = api.latestStable,
  ): Promise<ResponseOf<A>> {
    const response = this.standalone.request(api, request, { apiVersion });
    await this.settle();
    return await response;
  }

  /** Responds to the latest request of this API to broker 2. */
  respond<A extends Api>(api: A, response: ResponseInputOf<A>): Promise<void> {
    const decoded = api.response.decode(api.response.encode(response, api.latestStable), api.latestStable);
    must(this.#peerRequests.get(api), `a ${api.name} request`)(decoded as never);
    this.#peerRequests.delete(api);
    return this.settle();
  }

  /** Runs `action` while no asynchronous disk operation completes. */
  async whileDiskHangs(action: () => Promise<void>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#diskReady = promise;
    await action();
    resolve();
    await this.settle();
  }
}
