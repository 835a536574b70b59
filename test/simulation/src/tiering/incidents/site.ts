/** One bucket and the clusters that use it, with the actions of their operator. The clusters advance in lockstep. */
import { routeTo, throwIfError, type Kafka } from '@tidelog/client';
import { must, silentLogger, transactionTopic, type Millis, type SeededRandom } from '@tidelog/base';
import { PromoteCluster } from '@tidelog/protocol';
import { MemoryBucket, type Checkpoint } from '@tidelog/remote';
import { restoreCluster, type RestoredCluster } from '@tidelog/server';
import type { ClusterSettings } from '../../cluster/settings.ts';
import { SimCluster, type LogLine } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { Application } from '../../workload/application.ts';
import { leadersOf } from '../disaster.ts';
import { watchCheckpoints } from '../oracle/checkpoint-watch.ts';
import { onlyKafkaErrors, readContent, Records, type Content } from './records.ts';

export type RestoreChoice = Omit<Parameters<typeof restoreCluster>[0], 'world' | 'config' | 'logger'>;

const stepMs: Millis = 100;
const withinMs: Millis = 120_000;

export class Site {
  readonly bucket: MemoryBucket = new MemoryBucket({ pageSize: 200 });
  readonly records: Records = new Records();
  readonly random: SeededRandom;
  readonly clusters: SimCluster[] = [];
  /** The messages with which nodes have exited. */
  readonly exits: string[] = [];
  /** The fields of the warnings about transactions that were aborted without a decision. */
  readonly undecidedAborts: LogLine['fields'][] = [];
  /** The first node that has led each partition of __transaction_state since this map was cleared. */
  readonly firstCoordinators: Map<number, number> = new Map();
  readonly #settings: ClusterSettings;
  readonly #onLine: (line: LogLine) => void;
  readonly #checkpoints = new Map<SimCluster, readonly Checkpoint[]>();
  #production: SimCluster;
  #load: Application | undefined;
  #applications = 0;
  #now: Millis = 0;
  #consistentAt: Millis = 0;

  constructor(random: SeededRandom, settings: ClusterSettings, onLine: (line: LogLine) => void) {
    this.random = random;
    this.#settings = settings;
    this.#onLine = (line) => {
      if (line.message.includes('exits with a fatal error')) this.exits.push(line.message);
      if (line.message.includes('whose outcome no coordinator knows')) this.undecidedAborts.push(line.fields);
      onLine(line);
    };
    this.#production = this.addCluster();
  }

  get production(): SimCluster {
    return this.#production;
  }

  /** The checkpoints that the production cluster has written, oldest first. */
  get checkpoints(): readonly Checkpoint[] {
    return must(this.#checkpoints.get(this.#production));
  }

  get now(): Millis {
    return this.#now;
  }

  /** The newest backup checkpoint that a production node has reported, in virtual time. */
  get consistentAt(): Millis {
    return this.#consistentAt;
  }

  /** Adds a stopped cluster with empty disks. Its clocks are exact, so that its times compare with the oracle's. */
  addCluster(overrides: ClusterSettings['overrides'] = {}): SimCluster {
    const settings = { ...this.#settings, overrides: { ...this.#settings.overrides, ...overrides } };
    const cluster = new SimCluster({ random: this.random.fork(), settings, onLine: this.#onLine, bucket: this.bucket });
    cluster.scheduler.now = this.#now;
    for (const { wall } of cluster.nodes) Object.assign(wall, { offsetMs: 0, drift: 1 });
    if (this.random.next() < 0.5) Object.assign(must(cluster.objectStore).faults, { errorRate: 0.05, slowness: 8 });
    this.#checkpoints.set(cluster, watchCheckpoints(cluster));
    this.clusters.push(cluster);
    return cluster;
  }

  async sleep(ms: Millis): Promise<void> {
    for (const end = this.#now + ms; this.#now < end;) {
      this.#now += stepMs;
      for (const cluster of this.clusters) {
        await cluster.runUntil(() => false, this.#now - cluster.scheduler.now);
        if (cluster.violation !== undefined) throw cluster.violation;
      }
      const ages = this.#production.nodes.map(({ node }) => node?.backup?.checkpointAgeMs() ?? Infinity);
      this.#consistentAt = Math.max(this.#consistentAt, this.#now - Math.min(...ages) - 1);
      for (const { id, node } of this.#production.nodes) {
        for (const { topic, partition, role } of node?.broker?.broker.replicas.all() ?? []) {
          const isFirst = topic === transactionTopic && role === 'leader' && !this.firstCoordinators.has(partition);
          if (isFirst) this.firstCoordinators.set(partition, id);
        }
      }
    }
  }

  async until(what: string, condition: () => boolean | Promise<boolean>, pollMs: Millis = stepMs): Promise<void> {
    this.#production.note(`waiting until ${what}`);
    for (const deadline = this.#now + withinMs; !(await condition()); await this.sleep(pollMs)) {
      if (this.#now > deadline) throw new Violation('liveness', `timed out waiting until ${what}`);
    }
  }

  /** Runs a client program to its end. */
  async run<T>(
    what: string,
    program: (kafka: Kafka) => Promise<T>,
    cluster: SimCluster = this.#production,
  ): Promise<T> {
    const application = this.#application(cluster);
    const results: T[] = [];
    application.run(
      async () => void results.push(await program(application.kafka)),
      (error) => error !== undefined && cluster.fail(error),
    );
    await this.until(what, () => results.length > 0);
    application.kill({ announced: true });
    return results[0] as T;
  }

  startLoad(): void {
    const cluster = this.#production;
    const load = this.#application(cluster);
    load.run(
      () => this.records.write(load),
      (error) => error !== undefined && cluster.fail(error),
    );
    this.#load = load;
  }

  stopLoad(): void {
    this.#load?.kill({ announced: true });
  }

  async awaitBackup(): Promise<void> {
    const since = this.#now;
    await this.until('the backup checkpoint advances', () => this.#consistentAt > since);
  }

  /** Waits for the cluster to heal without an operator, and reads all partitions. */
  async read(cluster: SimCluster = this.#production, names?: readonly string[]): Promise<Content> {
    await this.settle(cluster);
    return this.run('all records are read', (kafka) => readContent(kafka, names), cluster);
  }

  settle(cluster: SimCluster = this.#production): Promise<void> {
    return this.until('every replica is in sync and no transaction is open', () => isSettled(cluster), 1000);
  }

  /** Runs `tidelog topics leader-election --election-type unclean` once, unless the cluster heals first. */
  async electUncleanly(): Promise<void> {
    this.stopLoad();
    const electsAt = this.#now + 20_000;
    await this.until('the operator arrives', () => isSettled(this.#production) || this.#now >= electsAt, 1000);
    if (isSettled(this.#production)) return;
    await this.run('leaders are elected', ({ admin }) => admin.electLeaders('unclean').catch(onlyKafkaErrors));
  }

  /** Runs `tidelog backup restore`, and starts the cluster if that succeeds. */
  async restore(cluster: SimCluster, choice: RestoreChoice): Promise<RestoredCluster> {
    const first = must(cluster.nodes[0]);
    const outcomes: PromiseSettledResult<Awaited<ReturnType<typeof restoreCluster>>>[] = [];
    cluster.note('a cluster is restored', { ...choice });
    first.beforeStart = async (world, config) => {
      outcomes.push(
        ...(await Promise.allSettled([restoreCluster({ ...choice, world, config, logger: silentLogger })])),
      );
      if (outcomes[0]?.status === 'rejected') first.kill();
    };
    first.start();
    await this.until('the restore ends', () => outcomes.length > 0);
    const outcome = must(outcomes[0]);
    if (outcome.status === 'rejected') throw new Violation('restore failed', String(outcome.reason));
    if (outcome.value.kind !== 'restored') throw new Violation('restore failed', outcome.value.kind);
    for (const node of cluster.nodes) node.start();
    return outcome.value;
  }

  /** Discards all disks of the production cluster. Its successor is not started yet. */
  replaceProduction(): SimCluster {
    this.stopLoad();
    shutDown(this.#production);
    return (this.#production = this.addCluster());
  }

  async promote(cluster: SimCluster, { isForced }: { readonly isForced: boolean }): Promise<void> {
    const send = (kafka: Kafka) =>
      kafka.cluster.request(routeTo.controller, PromoteCluster, { isForced }, commandTimeouts);
    const { errorCode, errorMessage } = await this.run('the cluster is promoted', send, cluster);
    throwIfError('Promoting the cluster', errorCode, errorMessage);
  }

  #application(cluster: SimCluster): Application {
    const number = ++this.#applications;
    return new Application({ cluster, random: this.random.fork(), name: `client-${number}`, number });
  }
}

/** The defaults of the `tidelog` command. */
export const commandTimeouts = { timeoutMs: 30_000, requestTimeoutMs: 30_000 };

export function shutDown({ nodes }: SimCluster): void {
  for (const node of nodes) {
    node.supervised = false;
    node.kill();
  }
}

function isSettled(cluster: SimCluster): boolean {
  const leaders = leadersOf(cluster);
  const isStable = leaders.every(({ lastStableOffset, logEndOffset }) => lastStableOffset === logEndOffset);
  return (
    isStable &&
    cluster.nodes.every(({ node }) => {
      const all = [...(node?.broker?.broker.replicas.image.topics ?? [])].flatMap(({ partitions }) => [
        ...partitions.values(),
      ]);
      return (
        all.length > 0 &&
        all.length === leaders.length &&
        all.every(({ isr, replicas }) => isr.length === replicas.length)
      );
    })
  );
}
