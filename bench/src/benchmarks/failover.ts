/**
 * Measures how long an acks=all producer stalls when one of three nodes fails. There are three cases: a controlled
 * shutdown of the partition leader, SIGKILL of a leader that is not the active controller, and SIGKILL of the active
 * controller. Apache Kafka is measured with fewer repetitions, because each repetition takes ten seconds or more. The
 * benchmark reports the p99 stall, which equals the maximum if there are fewer than 100 samples.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka, KafkaError } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareCluster, productLabels, products, withoutFsync, type Product } from '../support/broker-process.ts';
import { compare, type Series } from '../support/measurement.ts';
import { waitedMs } from '../support/process-stats.ts';
import { mapSamples } from '../support/rounds.ts';
import { clientOf, SteadyProducer } from '../support/steady-producer.ts';

/** Number of failures of each kind per round. */
const timesPerRound: Readonly<Record<Product['name'], number>> = { tidelog: 4, kafka: 1 };

const gaps = [
  'Leader shut down with SIGTERM: producer stall',
  'Leader killed: producer stall',
  'Controller killed: election time',
  'Controller without a replica killed: producer stall',
  'Controller with a follower replica killed: producer stall',
  'Leader and controller killed: producer stall',
] as const;

type Gap = (typeof gaps)[number];

interface Sample {
  readonly gap: Gap;
  readonly ms: number;
}

export const failover: Benchmark = {
  name: 'failover',
  description: 'how long an acks=all producer stalls when one of three nodes is stopped or killed',
  rounds: 1,
  async run(context) {
    const measured: Series<Sample>[] = [];
    for (const product of products(context)) {
      const samples: Sample[] = [];
      measured.push({ name: productLabels[product.name], samples });
      await using cluster = await prepareCluster(product, withoutFsync);
      for (const node of cluster.nodes) node.spawn();
      await using scenarios = new FailoverScenarios(cluster, context, (sample) => samples.push(sample));
      await scenarios.failLeader('SIGTERM');
      await scenarios.failLeader('SIGKILL');
      await scenarios.failController();
    }
    return gaps.map((name) => {
      const compared = mapSamples(measured, (samples) => samples.filter(({ gap }) => gap === name));
      return compare(compared, ({ ms }) => ms, { name, unit: 'ms', quantile: 0.99 });
    });
  },
};

const nodesExcept = (nodeId: number): number[] => [1, 2, 3].filter((id) => id !== nodeId);

class FailoverScenarios implements AsyncDisposable {
  readonly #cluster: ProcessCluster;
  readonly #kafka: Kafka;
  readonly #context: BenchmarkContext;
  readonly #add: (sample: Sample) => void;

  constructor(cluster: ProcessCluster, context: BenchmarkContext, add: (sample: Sample) => void) {
    this.#cluster = cluster;
    this.#kafka = clientOf(cluster);
    this.#context = context;
    this.#add = add;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kafka.close();
  }

  /** Measures the producer's stall when a partition leader that is not the active controller receives the signal. */
  async failLeader(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const gap = signal === 'SIGTERM' ? gaps[0] : gaps[1];
    for (let i = 0; i < this.#times; i++) {
      const topic = `leader-${signal.toLowerCase()}-${i}`;
      const controller = await this.#controller();
      await this.#createTopic(topic, [...nodesExcept(controller), controller]);
      const { leader } = await this.#waitUntilInSync([topic]);
      const producer = new SteadyProducer(this.#kafka, topic);
      await producer.more(50);
      const others = this.#cluster.nodes.filter(({ nodeId }) => nodeId !== leader).map(({ pid }) => pid);
      const waitedBefore = others.map(waitedMs);
      const from = performance.now();
      await this.#cluster.node(leader).signal(signal);
      await producer.more(100);
      const waited = others.map((pid, i) => waitedMs(pid) - (waitedBefore[i] ?? 0));
      // Report the time spent waiting for a CPU only for Tidelog. It is measured on the main thread, which does none of
      // the broker's work in a JVM.
      const detail = `; the other nodes waited ${Math.round(Math.max(...waited))} ms for a CPU`;
      this.#report(gap, producer.longestGapSince(from), this.#cluster.node(1).runtime.name === 'tidelog' ? detail : '');
      await producer.stop();
      this.#cluster.node(leader).spawn();
      await this.#waitUntilInSync([topic]);
    }
  }

  /**
   * Kills the active controller and measures how long the election takes. Also measures how long three producers
   * stall. The killed node has no replica of the first one's partition, follows the second and leads the third.
   */
  async failController(): Promise<void> {
    for (let i = 0; i < this.#times; i++) {
      const controller = await this.#controller();
      const others = nodesExcept(controller);
      const topics = [`beside-${i}`, `across-${i}`, `led-${i}`];
      await this.#createTopic(`beside-${i}`, others);
      await this.#createTopic(`across-${i}`, [...others, controller]);
      await this.#createTopic(`led-${i}`, [controller, ...others]);
      await this.#waitUntilInSync(topics.slice(1));
      await this.#killController(controller, topics);
      this.#cluster.node(controller).spawn();
      await this.#waitUntilInSync(topics.slice(1));
    }
  }

  async #killController(controller: number, topics: readonly string[]): Promise<void> {
    // Give each producer its own connections. A broker responds in request order, so on a shared connection a stalled
    // partition would also block the other producers.
    const clients = topics.map(() => clientOf(this.#cluster));
    const producers = topics.map((topic, at) => new SteadyProducer(clients[at] ?? this.#kafka, topic));
    for (const producer of producers) await producer.more(50);
    const from = performance.now();
    const ended = this.#cluster.node(controller).signal('SIGKILL');
    await this.#controller(controller);
    this.#report(gaps[2], performance.now() - from);
    await ended;
    for (const producer of producers) await producer.more(100);
    for (const [at, name] of [gaps[3], gaps[4], gaps[5]].entries()) {
      this.#report(name, producers[at]?.longestGapSince(from) ?? Number.NaN);
    }
    for (const producer of producers) await producer.stop();
    for (const client of clients) await client.close();
  }

  /** Waits until all replicas are in sync and the cluster has settled. Returns the first partition's leader. */
  async #waitUntilInSync(topics: readonly string[]): Promise<{ leader: number }> {
    for (;;) {
      const found = Object.values(await this.#kafka.admin.describeTopics(topics));
      const all = found.flatMap(({ partitions }) => partitions);
      const [first] = all;
      const isInSync = all.every(({ leaderId, inSyncReplicas }) => leaderId >= 0 && inSyncReplicas.length === 3);
      if (isInSync && first !== undefined) {
        await sleep(300);
        return { leader: first.leaderId };
      }
      await sleep(20);
    }
  }

  /** Creates a single-partition topic with replicas on `brokers`, the first of which is the preferred leader. */
  async #createTopic(name: string, brokers: readonly number[]): Promise<void> {
    await this.#kafka.admin.createTopics({ [name]: { assignment: [brokers] } }).catch((error: KafkaError) => {
      // Accept TOPIC_ALREADY_EXISTS, because the request may have been processed twice. A broker that has just started
      // can delay the request until the client retries it on another broker.
      if (error.code !== 'TOPIC_ALREADY_EXISTS') throw error;
    });
  }

  /** Waits until a node other than `except` is the active controller, and returns its ID. */
  async #controller(except = -1): Promise<number> {
    for (;;) {
      const quorum = await this.#kafka.admin.describeMetadataQuorum({ timeoutMs: 300 }).catch(() => undefined);
      if (quorum !== undefined && quorum.leaderId >= 0 && quorum.leaderId !== except) return quorum.leaderId;
      await sleep(10);
    }
  }

  get #times(): number {
    return this.#context.rounds * timesPerRound[this.#cluster.node(1).runtime.name];
  }

  #report(gap: Gap, ms: number, detail = ''): void {
    this.#context.note(`${this.#cluster.node(1).runtime.name}, ${gap}: ${Math.round(ms)} ms${detail}`);
    this.#add({ gap, ms });
  }
}
