/**
 * How long a producer with acks=all stands still when a node of three goes away: a clean stop and a SIGKILL of the
 * partition's leader, a SIGKILL of the active controller. Beside Apache Kafka, with fewer repetitions, because each
 * takes it ten seconds or more. The figure is the 99th percentile, which of up to a hundred is the longest.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka, KafkaError } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import { prepareCluster, type Product } from '../support/broker-process.ts';
import { atMost, figureOf, type Figure } from '../support/figure.ts';
import type { Part, PartContext } from '../support/part.ts';
import { waitedMs } from '../support/process-facts.ts';
import { products, Turns } from '../support/products.ts';
import { clientOf, SteadyProducer } from '../support/steady-producer.ts';

/** How often each node is lost per round. */
const timesPerRound: Readonly<Record<Product['name'], number>> = { tidelog: 4, kafka: 1 };

const gaps = [
  { name: 'leader stopped: longest gap of a producer', mostMs: 200 },
  { name: 'leader killed: longest gap of a producer', mostMs: 3000 },
  { name: 'controller killed: another elected', mostMs: 1500 },
  { name: 'controller killed: gap where it has no replica', mostMs: 200 },
  { name: 'controller killed: gap where it has one', mostMs: 3000 },
] as const;

type Gap = (typeof gaps)[number]['name'];

interface Sample {
  readonly gap: Gap;
  readonly ms: number;
}

export const failover: Part = {
  name: 'failover',
  about: 'how long a producer with acks=all stands still when one of three nodes is stopped or killed',
  async run(context) {
    const turns = new Turns<Sample>();
    for (const product of products(context, 'failover')) {
      await using cluster = await prepareCluster(product);
      for (const node of cluster.nodes) node.spawn();
      await using losses = new Losses(cluster, context, (sample) => turns.add(product.name, sample));
      await losses.ofLeader('SIGTERM');
      await losses.ofLeader('SIGKILL');
      await losses.ofController();
    }
    return gaps.map(({ name, mostMs }) => figureOfGap(turns, name, mostMs));
  },
};

function figureOfGap(turns: Turns<Sample>, gap: Gap, mostMs: number): Figure {
  const of = (samples: readonly Sample[] | undefined): readonly number[] | undefined =>
    samples?.filter((sample) => sample.gap === gap).map(({ ms }) => ms);
  const theirs = of(turns.samples.get('kafka'));
  return figureOf({
    part: 'failover',
    name: gap,
    unit: 'ms',
    values: of(turns.samples.get('tidelog')) ?? [],
    against: theirs && { name: 'Apache Kafka', values: theirs },
    goals: atMost(mostMs),
    quantile: 0.99,
  });
}

class Losses implements AsyncDisposable {
  readonly #cluster: ProcessCluster;
  readonly #kafka: Kafka;
  readonly #context: PartContext;
  readonly #add: (sample: Sample) => void;

  constructor(cluster: ProcessCluster, context: PartContext, add: (sample: Sample) => void) {
    this.#cluster = cluster;
    this.#kafka = clientOf(cluster);
    this.#context = context;
    this.#add = add;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kafka.close();
  }

  /** The producer's gap when the leader goes. */
  async ofLeader(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const topic = `leader-${signal.toLowerCase()}`;
    const gap = signal === 'SIGTERM' ? gaps[0].name : gaps[1].name;
    await this.#createTopic(topic, [1, 2, 3]);
    const producer = new SteadyProducer(this.#kafka, topic);
    for (let i = 0; i < this.#times; i++) {
      const { leader } = await this.#whole([topic]);
      await producer.more(50);
      const others = this.#cluster.nodes.filter(({ nodeId }) => nodeId !== leader).map(({ pid }) => pid);
      const waitedBefore = others.map(waitedMs);
      const from = performance.now();
      await this.#cluster.node(leader).signal(signal);
      await producer.more(100);
      const waited = others.map((pid, i) => waitedMs(pid) - (waitedBefore[i] ?? 0));
      // Of a JVM the main thread says nothing.
      const detail = `; the others waited ${Math.round(Math.max(...waited))} ms for a processor meanwhile`;
      this.#report(gap, producer.longestGapSince(from), this.#cluster.node(1).runtime.name === 'tidelog' ? detail : '');
      this.#cluster.node(leader).spawn();
    }
    await this.#whole([topic]);
    await producer.stop();
  }

  /**
   * The gap of a producer whose partition has no replica on the controller's node, the gap of one whose partition has,
   * and the time until another controller is active.
   */
  async ofController(): Promise<void> {
    for (let i = 0; i < this.#times; i++) {
      const controller = await this.#controller();
      const others = [1, 2, 3].filter((id) => id !== controller);
      const topics = [`beside-${i}`, `across-${i}`];
      await this.#createTopic(`beside-${i}`, others);
      await this.#createTopic(`across-${i}`, [...others, controller]);
      await this.#whole([`across-${i}`]);
      await this.#loseController(controller, topics);
      this.#cluster.node(controller).spawn();
      await this.#whole([`across-${i}`]);
    }
  }

  async #loseController(controller: number, topics: readonly string[]): Promise<void> {
    // A connection each: answers come in order, so one partition that waits would hold up the other.
    const clients = topics.map(() => clientOf(this.#cluster));
    const producers = topics.map((topic, at) => new SteadyProducer(clients[at] ?? this.#kafka, topic));
    for (const producer of producers) await producer.more(50);
    const from = performance.now();
    const ended = this.#cluster.node(controller).signal('SIGKILL');
    await this.#controller(controller);
    this.#report(gaps[2].name, performance.now() - from);
    await ended;
    for (const producer of producers) await producer.more(100);
    const [beside = Number.NaN, across = Number.NaN] = producers.map((producer) => producer.longestGapSince(from));
    this.#report(gaps[3].name, beside);
    this.#report(gaps[4].name, across);
    for (const producer of producers) await producer.stop();
    for (const client of clients) await client.close();
  }

  /** Waits until every replica is in sync and the cluster is at rest. */
  async #whole(topics: readonly string[]): Promise<{ leader: number }> {
    for (;;) {
      const found = Object.values(await this.#kafka.admin.describeTopics(topics));
      const places = found.flatMap(({ partitions }) => partitions);
      const [first] = places;
      const whole = places.every(({ leaderId, inSyncReplicas }) => leaderId >= 0 && inSyncReplicas.length === 3);
      if (whole && first !== undefined) {
        await sleep(300);
        return { leader: first.leaderId };
      }
      await sleep(20);
    }
  }

  /** Of one partition on these nodes, the first of them its preferred leader. */
  async #createTopic(name: string, brokers: readonly number[]): Promise<void> {
    await this.#kafka.admin.createTopics({ [name]: { assignment: [brokers] } }).catch((error: KafkaError) => {
      // A broker that had just started kept the request, and another one was asked meanwhile.
      if (error.code !== 'TOPIC_ALREADY_EXISTS') throw error;
    });
  }

  /** The active controller, as soon as it is another one than `except`. */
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
