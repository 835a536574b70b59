/** A cluster in virtual time, in which a test can stop the replication of one log at a time. */
import { must, SeededRandom, silentLogger, type Millis } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import {
  AlterPartitionReassignments,
  CreateTopics,
  ElectLeaders,
  errorName,
  Fetch,
  FindCoordinator,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { SchemaRegistryApi, TopicStore } from '@tidelog/registry';
import { inlineWorker } from '@tidelog/registry/testing';
import { expect } from 'vitest';
import {
  brokerPort,
  controllerPort,
  pickSettings,
  withoutOptionalFeatures,
  type ClusterSettings,
} from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { SimClient } from '../workload/sim-client.ts';

/**
 * The broker that leads each log. `topic` stands for all topics and queues that the rows create. Logs that one request
 * writes have different leaders, so that the wait for one log cannot hide a missing wait for another.
 */
const leaders = {
  topic: 1,
  __schema_registry: 1,
  __consumer_offsets: 2,
  __transaction_state: 3,
  __share_group_state: 3,
};

export type Log = keyof typeof leaders | 'metadata';

const overrides = {
  'min.insync.replicas': '2',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'delegation.token.secret.key': 'the secret of the simulated cluster',
  // These two keep the leaders in place. A new leader with reachable followers could commit the write.
  'self.healing.enable': 'false',
  'broker.session.timeout.ms': '600000',
};

export class WriteCluster {
  readonly sim: SimCluster;
  readonly #client: SimClient;
  readonly #connections: Connection[] = [];
  /** Virtual time pauses for these jobs, because they load modules from the real disk. */
  readonly #schemaJobs: (() => Promise<void>)[] = [];
  #registry: SchemaRegistryApi | undefined;

  constructor(features: Partial<ClusterSettings>) {
    const random = new SeededRandom(1);
    const settings = { ...pickSettings(random), ...withoutOptionalFeatures, brokers: 3, overrides, ...features };
    this.sim = new SimCluster({ random, settings, onLine: () => undefined });
    const { scheduler, network } = this.sim;
    this.#client = new SimClient({ scheduler, network, random, id: 1, brokers: 3, topics: [] });
    for (const node of this.sim.nodes) node.start();
  }

  /** The node that leads the rows' topics. */
  get node() {
    return must(this.sim.nodes[0]?.node);
  }

  get replicas() {
    return must(this.node.broker).broker.replicas;
  }

  /** Runs a program as the client, once every log has a leader and a full ISR. */
  async run<Result>(program: () => Promise<Result>): Promise<Result> {
    const { sim } = this;
    sim.network.heal();
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    let hasEnded = false;
    void Promise.allSettled([promise]).then(() => (hasEnded = true));
    this.#client.spawn(() =>
      this.until(() => this.#isHealthy())
        .then(program)
        .then(resolve, reject),
    );
    const mustPause = (): boolean => hasEnded || this.#schemaJobs.length > 0;
    while ((await sim.runUntil(mustPause, 300_000)) && this.#schemaJobs.length > 0) await this.#schemaJobs.shift()?.();
    for (const connection of this.#connections.splice(0)) connection.close();
    expect({ violation: sim.violation, hasEnded }).toEqual({ hasEnded: true });
    return await promise;
  }

  sleep(ms: Millis): Promise<void> {
    return this.#client.sleep(ms);
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.sleep(50);
  }

  leaderOf(log: Log): number {
    return log === 'metadata' ? this.node.raft.state().leaderId : leaders[log];
  }

  /** Drops the Fetch responses to the log's followers until the network heals. All other traffic passes. */
  partitionFollowers(log: Log): void {
    const { nodes, network } = this.sim;
    // Any voter can become the leader of the metadata log.
    for (const from of nodes.filter(({ id }) => log === 'metadata' || id === leaders[log])) {
      for (const to of nodes) {
        network
          .link(from.hostName, to.hostName)
          .drop(
            ({ port, direction, apiKey }) => port === portOf(log) && direction === 'response' && apiKey === Fetch.key,
          );
      }
    }
  }

  /** Sends a request to the log's leader. It uses a new connection, so that no earlier request delays the response. */
  send<A extends Api>(
    log: Log,
    api: A,
    request: RequestInputOf<A>,
    maxVersion = api.latestStable,
  ): Promise<ResponseOf<A>> {
    const connection = new Connection({
      world: this.#client.world,
      host: `n${this.leaderOf(log)}`,
      port: portOf(log),
      clientId: 'writer',
      logger: silentLogger,
      requestTimeoutMs: 70_000,
    });
    this.#connections.push(connection);
    return connection.send(api, request, { maxVersion });
  }

  /** Like `send`, but retries until the request succeeds. */
  async call<A extends Api>(log: Log, api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> {
    for (let attempt = 0; ; attempt++) {
      const response = await this.send(log, api, request);
      if (outcomeOf(response) === 'success') return response;
      if (attempt === 50) throw new Error(`${api.name} failed: ${outcomeOf(response)}`);
      await this.sleep(100);
    }
  }

  /** Sends a request such as `PUT /config` to a schema registry that stores its state in this cluster. */
  async rest(line: string, body: object = {}): Promise<{ failure?: string }> {
    const shared = { world: this.#client.world, logger: silentLogger };
    const idFloor = (): number => this.replicas.image.schemaIdFloor;
    const call: typeof inlineWorker.call = (job, ...args) =>
      new Promise((resolve) => {
        this.#schemaJobs.push(async () => {
          const result = await inlineWorker.call(job, ...args);
          shared.world.timers.after(0, () => resolve(result));
        });
      });
    this.#registry ??= new SchemaRegistryApi({
      ...shared,
      store: new TopicStore({ ...shared, brokers: `n1:${brokerPort}`, idFloor }),
      worker: { ...inlineWorker, call },
    });
    const [method = '', url = ''] = line.split(' ');
    const caller = { principal: 'User:admin', permissions: { onTopic: () => true, altersCluster: () => true } };
    const response = await this.#registry.handle({ method, url, body: JSON.stringify(body), ...caller });
    return response.status === 200 ? {} : { failure: response.body };
  }

  /** Creates a topic with one partition, and returns its ID. */
  async createTopic(name: string, config: Record<string, string> = {}): Promise<string> {
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }];
    const configs = Object.entries(config).map(([key, value]) => ({ name: key, value }));
    await this.call('metadata', CreateTopics, {
      topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }],
    });
    await this.until(() =>
      this.sim.nodes.every(({ node }) => node?.broker?.broker.replicas.get(name, 0)?.log !== undefined),
    );
    return must(this.replicas.get(name, 0)).topicId;
  }

  async setPreferredLeader(name: string, leader: number): Promise<void> {
    const partitions = [{ partitionIndex: 0, replicas: [...new Set([leader, 1, 2, 3])] }];
    await this.call('metadata', AlterPartitionReassignments, { topics: [{ name, partitions }] });
  }

  async createInternalTopics(): Promise<void> {
    const coordinatorKeys = [`group:${await this.createTopic('topic')}:0`];
    for (const keyType of [0, 1, 2]) await this.call('topic', FindCoordinator, { keyType, coordinatorKeys });
    await this.rest('GET /subjects');
    for (const [name, leader] of Object.entries(leaders)) await this.setPreferredLeader(name, leader);
    await this.call('metadata', ElectLeaders, { electionType: 0, topicPartitions: null });
    await this.sleep(2000);
  }

  #isHealthy(): boolean {
    const { nodes } = this.sim;
    if (nodes.some(({ state }) => state !== 'up')) return false;
    const leader = nodes.map(({ node }) => must(node).raft.state()).find(({ role }) => role === 'leader');
    const { offset, topics } = this.replicas.image;
    const hasFullIsrs = [...topics].every(({ partitions }) => partitions.get(0)?.isr.length === 3);
    return hasFullIsrs && leader?.leaderId === this.leaderOf('metadata') && leader.logEndOffset === offset + 1;
  }
}

function portOf(log: Log): number {
  return log === 'metadata' ? controllerPort : brokerPort;
}

/** Returns `success`, or else the error codes and `failure` texts at all levels of a response. */
export function outcomeOf(response: unknown): string {
  return errorsIn(response).join() || 'success';
}

function errorsIn(response: unknown): string[] {
  if (typeof response !== 'object' || response === null) return [];
  return Object.entries(response).flatMap(([key, value]: [string, unknown]) => {
    if (key === 'failure' && typeof value === 'string') return value;
    return /errorCode$/i.test(key) && value !== 0 ? errorName(Number(value)) : errorsIn(value);
  });
}
