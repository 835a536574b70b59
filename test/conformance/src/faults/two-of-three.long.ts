/**
 * Cuts the power of three nodes 100 times under load. Only two nodes return after each cut, and they must serve
 * every partition and the transaction coordinator. Some cuts interrupt that start. Before the next cut, the third node
 * stays down, begins to start or catches up. At least a quarter of the cuts hit nearly full disks. TIDELOG_SEED selects
 * another sequence.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, mkdtempSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Kafka, routeTo } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { must, SeededRandom, silentLogger } from '@tidelog/base';
import { ProcessCluster, toolPath, type NodeProcess } from '@tidelog/harness';
import { Metadata } from '@tidelog/protocol';
import { expect, onTestFailed, test } from 'vitest';
import { cutPower, LoopVolume } from '../chaos/matrix/loop-volume.ts';
import { suspiciousLines } from '../support/broker-health.ts';
import { requireThat, requireTools } from '../support/requirements.ts';
import { numbersIn } from '../support/steady-writer.ts';
import { pollOptions, waitTimeoutMs } from '../support/timeouts.ts';

const cutCount = 100;
/** The brokers reject writes below 82 MiB, which is 1% of a volume. They have no journal below twice that. */
const nearlyFullMebibytes = [135, 160, 166, 175, 250];
const eventPartitions = 6;
const ledgerPartitions = 3;
/** Shorter than librdkafka's timers of five minutes, which would rescue a stranded client. */
const servesWithin = { timeout: 70_000, interval: 20 };
/** Each function reads a value from a node's log directory that changes at one step of the start. */
const startSteps: Record<string, (directory: string) => unknown> = {
  election: (directory) => readFileSync(join(directory, '__cluster_metadata-0/quorum-state'), 'utf8'),
  // Each registration record has the listener's name.
  registration: (directory) => readMetadataLog(directory).lastIndexOf('PLAINTEXT'),
  'saved epoch': (directory) => readFileSync(join(directory, '.synced-epoch'), 'utf8'),
};
const settings = {
  ...replicationSettings(3),
  'transaction.state.log.num.partitions': 3,
  'http.listeners': '',
  'admin.listeners': '',
};
const options = {
  ...requireTools('librdkafka'),
  ...requireThat(process.platform === 'linux' && process.getuid?.() === 0, 'A power cut needs root on Linux'),
  timeout: 6 * 3_600_000,
};
const random = new SeededRandom(Number(process.env['TIDELOG_SEED'] ?? 1));

function oneOf<T>(values: readonly T[]): T {
  return must(values[random.below(values.length)]);
}

test('any two of three nodes serve everything after each of 100 power cuts', options, async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-cuts-'));
  using disks = new DisposableStack();
  await using cluster = await ProcessCluster.prepare({ brokers: 3, settings });
  const volumes = cluster.nodes.map((node) => {
    const volume = disks.use(LoopVolume.create(join(directory.path, `disk-${node.nodeId}`)));
    node.configure({ 'log.dirs': volume.path });
    return volume;
  });
  using site = new Site(cluster, volumes);
  for (const node of cluster.nodes) node.spawn();
  await expect.poll(() => cluster.nodes.every((node) => node.output().includes('"ready"')), pollOptions).toBe(true);
  await site.withClient(({ admin }) =>
    admin.createTopics({
      events: { partitions: eventPartitions, config: { 'segment.ms': 5000 } },
      ledger: { partitions: ledgerPartitions },
    }),
  );
  using writers = new Writers(cluster.bootstrap);
  await expect.poll(() => writers.idleSince(0), pollOptions).toEqual([]);

  while (site.cuts < cutCount) await playRound(site, writers);

  await writers.stop();
  await site.withClient((kafka) => verify(kafka, writers));
  site.checkLogs();
});

function readMetadataLog(logDirectory: string): Buffer {
  const directory = join(logDirectory, '__cluster_metadata-0');
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
  return Buffer.concat(segments.toSorted().map((name) => readFileSync(join(directory, name))));
}

async function playRound(site: Site, writers: Writers): Promise<void> {
  const third = oneOf(site.nodes);
  const pair = site.nodes.filter((node) => node !== third);
  const isNearlyFull = 4 * site.cutsOnFullDisks <= site.cuts;
  if (isNearlyFull) {
    site.fillDisks(oneOf(nearlyFullMebibytes) * 2 ** 20);
    // The brokers notice the free space with their next heartbeat.
    const noticedAt = Date.now() + random.below(3000);
    await expect.poll(() => writers.idleSince(noticedAt), servesWithin).toEqual([]);
  }
  await site.cutPower();
  if (random.next() < 0.3) {
    await site.startPartly(pair);
    await site.cutPower();
  }
  const startedAt = Date.now();
  for (const node of pair) node.spawn();
  await expect.poll(() => writers.idleSince(startedAt), servesWithin).toEqual([]);
  if (isNearlyFull) site.freeDisks();
  const fate = oneOf(['stays down', 'starts', 'catches up']);
  console.log(`cut ${site.cuts}: serving after ${Date.now() - startedAt} ms; node ${third.nodeId} ${fate}`);
  if (fate !== 'stays down') await site.startPartly([third]);
  if (fate === 'catches up') await site.awaitFullIsrs();
}

async function verify(kafka: Kafka, writers: Writers): Promise<void> {
  for (const [partition, stored] of (await numbersIn(kafka, 'events', eventPartitions)).entries()) {
    expect(stored, `events-${partition}`).toEqual(writers.acknowledged(`events-${partition}`));
  }
  const [ledger = [], ...others] = await numbersIn(kafka, 'ledger', ledgerPartitions);
  for (const other of others) expect(other, 'each transaction is in all partitions or in none').toEqual(ledger);
  // A transaction whose commit failed may still have been committed.
  const committed = new Set(writers.acknowledged('ledger'));
  expect(ledger.filter((number) => committed.has(number))).toEqual([...committed]);
}

/** Three nodes on one power supply. */
class Site implements Disposable {
  readonly nodes: readonly NodeProcess[];
  readonly #bootstrap: string;
  readonly #volumes: readonly LoopVolume[];
  /** The logs of the processes that have ended. */
  #history = '';
  #cuts = 0;
  #cutsOnFullDisks = 0;
  #areDisksFull = false;

  constructor({ nodes, bootstrap }: ProcessCluster, volumes: readonly LoopVolume[]) {
    this.nodes = nodes;
    this.#bootstrap = bootstrap;
    this.#volumes = volumes;
    onTestFailed(() => {
      const file = join(mkdtempSync(join(tmpdir(), 'tidelog-logs-')), 'two-of-three.log');
      writeFileSync(file, this.#history);
      console.error(`The logs of all nodes are in ${file}`);
    });
  }

  get cuts(): number {
    return this.#cuts;
  }

  get cutsOnFullDisks(): number {
    return this.#cutsOnFullDisks;
  }

  fillDisks(freeBytes: number): void {
    for (const volume of this.#volumes) volume.fillNearly(freeBytes);
    this.#areDisksFull = true;
  }

  freeDisks(): void {
    for (const volume of this.#volumes) volume.freeSpace();
    this.#areDisksFull = false;
  }

  /** Starts the nodes, and waits until their files show a random step. A starting node buffers its log output. */
  async startPartly(nodes: readonly NodeProcess[]): Promise<void> {
    const [message, read] = oneOf(Object.entries(startSteps));
    const directories = nodes.map((node) => this.#volumeOf(node).path);
    const before = directories.map(read);
    for (const node of nodes) node.spawn();
    const isReached = (): boolean => directories.every((directory, index) => read(directory) !== before[index]);
    await expect.poll(isReached, { ...servesWithin, interval: 5, message }).toBe(true);
  }

  async cutPower(): Promise<void> {
    const running = this.nodes.filter(({ isRunning }) => isRunning);
    const volumes = running.map((node) => this.#volumeOf(node));
    await cutPower(running, volumes);
    this.#cuts++;
    if (this.#areDisksFull) this.#cutsOnFullDisks++;
    this.checkLogs();
  }

  checkLogs(): void {
    const output = this.#takeLogs();
    expect(suspiciousLines(output)).toEqual([]);
    expect(output.split('\n').filter((line) => line.includes('may have lost'))).toEqual([]);
  }

  async awaitFullIsrs(): Promise<void> {
    await this.withClient(async ({ cluster }) => {
      const isFull = async (): Promise<boolean> => {
        const { topics } = await cluster.request(routeTo.anyBroker, Metadata, { topics: null });
        return topics.every(({ partitions }) => partitions.every(({ isrNodes }) => isrNodes.length === 3));
      };
      await expect.poll(isFull, pollOptions).toBe(true);
    });
  }

  async withClient(use: (kafka: Kafka) => Promise<unknown>): Promise<void> {
    await using kafka = new Kafka({ brokers: this.#bootstrap, timeoutMs: waitTimeoutMs, logger: silentLogger });
    await use(kafka);
  }

  [Symbol.dispose](): void {
    this.#takeLogs();
  }

  #volumeOf({ nodeId }: NodeProcess): LoopVolume {
    return must(this.#volumes[nodeId - 1]);
  }

  #takeLogs(): string {
    const output = this.nodes.map((node) => node.output()).join('');
    for (const { directory } of this.nodes) truncateSync(join(directory, 'output.log'));
    this.#history += output;
    return output;
  }
}

/** An idempotent and a transactional librdkafka producer, which run through all cuts. */
class Writers implements Disposable {
  readonly #child: ChildProcess;
  readonly #exit: Promise<unknown[]>;
  readonly #streams = new Map<string, { readonly numbers: number[]; lastBeganAt: number }>();

  constructor(bootstrap: string) {
    const names = ['ledger', ...Array.from({ length: eventPartitions }, (_, partition) => `events-${partition}`)];
    for (const name of names) this.#streams.set(name, { numbers: [], lastBeganAt: 0 });
    const program = join(import.meta.dirname, '../programs/acknowledged-writes.py');
    const env = { ...process.env, PYTHONPATH: toolPath('librdkafka') };
    const child = spawn('python3', [program, bootstrap], { env, stdio: ['ignore', 'pipe', 'inherit'] });
    createInterface(child.stdout).on('line', (line) => {
      const [name = '', number, beganAt] = line.split(' ');
      const stream = must(this.#streams.get(name));
      stream.numbers.push(Number(number));
      stream.lastBeganAt = Number(beganAt);
    });
    this.#child = child;
    this.#exit = once(child, 'close');
  }

  /** Returns the streams without an acknowledgment for a write that began after `time`. */
  idleSince(time: number): string[] {
    return [...this.#streams].filter(([, { lastBeganAt }]) => lastBeganAt <= time).map(([name]) => name);
  }

  /** Returns a stream's acknowledged numbers in the order in which they were sent. */
  acknowledged(name: string): number[] {
    return must(this.#streams.get(name)).numbers.toSorted((a, b) => a - b);
  }

  /** Waits until every record is acknowledged. */
  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    expect(await this.#exit).toEqual([0, null]);
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }
}
