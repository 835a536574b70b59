/**
 * Migrates a million records between two clusters of three processes, through 50 random faults. kcat and kafkajs check
 * the result. TIDELOG_SEED selects another sequence of faults.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { must, SeededRandom, silentLogger, sumOf } from '@tidelog/base';
import { tidelogCommand, type NodeProcess, type ProcessCluster } from '@tidelog/harness';
import { Kafka as KafkaJs, logLevel } from 'kafkajs';
import { expect, onTestFailed, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions, waitTimeoutMs } from '../support/timeouts.ts';

const faultCount = 50;
const recordsPerFault = 20_000;
const partitions = 6;
const random = new SeededRandom(Number(process.env['TIDELOG_SEED'] ?? 1));
const groups = Array.from({ length: 10 }, (_, index) => `group-${index}`);
const options = { ...requireTools('kcat'), timeout: 3_600_000 };

test('a million records and the group offsets arrive exactly through 50 faults', options, async () => {
  const settings = {
    ...replicationSettings(3),
    'offsets.topic.num.partitions': 3,
    'transaction.state.log.num.partitions': 3,
  };
  await using source = await startCluster({ brokers: 3, settings });
  await using target = await startCluster({ brokers: 3, settings });
  await using from = new Kafka({ brokers: source.bootstrap, timeoutMs: waitTimeoutMs, logger: silentLogger });
  await using to = new Kafka({ brokers: target.bootstrap, timeoutMs: waitTimeoutMs, logger: silentLogger });
  await from.admin.createTopics({ orders: { partitions } });
  const sides = ['--from', source.bootstrap, '--to', target.bootstrap];
  using mirrors = new Mirrors(sides);
  onTestFailed(() => console.log(mirrors.output));
  const faults = Object.entries(faultsOf(mirrors, source, target));
  const schedule = Array.from({ length: faultCount }, (_, index) => must(faults[index % faults.length]));
  const transactional = from.producer({ transactionalId: 'shop' });
  const producer = from.producer({ compression: 'lz4' });

  for (let round = 0; round < faultCount; round++) {
    const [name, inject] = must(schedule.splice(random.below(schedule.length), 1)[0]);
    const first = round * recordsPerFault;
    const half = recordsPerFault / 2;
    const aborted = transactional.transaction(async (transaction) => {
      await transaction.send('orders', records(first, 1 + random.below(100)));
      throw new Error('declined');
    });
    await expect(aborted).rejects.toThrow('declined');
    const ends = await endsOf(from);
    const offsets = ends.map((end, partition) => [partition, random.below(end + 1)] as const);
    await from.admin.alterConsumerGroupOffsets(must(groups[round % groups.length]), {
      orders: Object.fromEntries(offsets),
    });
    await transactional.transaction((transaction) => transaction.send('orders', records(first, half)));
    // The fault follows the arrival of the transaction's first records. The other half is written during the fault.
    // The abort markers may follow the listed ends.
    const beforeTransaction = sumOf(ends, (end) => end + 1);
    await expect.poll(() => offsetCountOf(to), { ...pollOptions, interval: 20 }).toBeGreaterThan(beforeTransaction);
    console.log(`${new Date().toISOString()} fault ${round + 1}: ${name}`);
    await Promise.all([inject(), producer.send('orders', records(first + half, half))]);
  }

  await expect.poll(() => offsetCountOf(to), pollOptions).toBeGreaterThanOrEqual(await offsetCountOf(from));
  const verified = await runProgram(tidelogCommand('mirror', 'verify', ...sides, '--json'));
  expect(JSON.parse(verified)).toEqual({ records: 1_000_000, problems: [], warnings: [] });
  await runProgram(tidelogCommand('mirror', 'cutover', ...sides));
  await mirrors.expectTakenOver();
  expect(await endsOf(to)).toEqual(await endsOf(from));
  await expectExactCopy(source, target);
});

function records(first: number, length: number) {
  return Array.from({ length }, (_, index) => ({ value: `${first + index}`, partition: (first + index) % partitions }));
}

async function endsOf({ admin }: Kafka): Promise<number[]> {
  return Object.values(must((await admin.listOffsets({ orders: 'latest' }))['orders']));
}

async function offsetCountOf(kafka: Kafka): Promise<number> {
  return sumOf(await endsOf(kafka), (end) => end);
}

/** The processes of one mirror. Only a fault starts a new one, so an unexpected exit fails the test. */
class Mirrors implements Disposable {
  readonly #sides: readonly string[];
  readonly #all: BackgroundProcess[] = [];
  readonly #killed = new Set<BackgroundProcess>();

  constructor(sides: readonly string[]) {
    this.#sides = sides;
    this.#start();
  }

  get current(): BackgroundProcess {
    return must(this.#all.at(-1));
  }

  get output(): string {
    return this.#all.map(({ output }, index) => `Process ${index + 1}:\n${output}`).join('');
  }

  restart(): void {
    this.current.kill('SIGKILL');
    this.#killed.add(this.current);
    this.#start();
  }

  async startSecond(): Promise<void> {
    this.#start();
    await expect.poll(() => this.current.output, pollOptions).toContain('Copying');
  }

  async expectTakenOver(): Promise<void> {
    for (const one of this.#all)
      await expect.poll(() => one.exited, pollOptions).toBe(this.#killed.has(one) ? null : 3);
    // None of these faults needs an operator.
    expect(this.output).not.toMatch(/delete the target/i);
  }

  [Symbol.dispose](): void {
    for (const one of this.#all) one.kill('SIGKILL');
  }

  #start(): void {
    this.#all.push(new BackgroundProcess(tidelogCommand('mirror', ...this.#sides, '--interval', '1s')));
  }
}

function faultsOf(mirrors: Mirrors, source: ProcessCluster, target: ProcessCluster): Record<string, () => unknown> {
  const anyNode = (cluster: ProcessCluster): NodeProcess => cluster.node(1 + random.below(3));
  return {
    'kill the mirror': () => mirrors.restart(),
    'start a second mirror': () => mirrors.startSecond(),
    'pause the mirror until a second one runs': async () => {
      const paused = mirrors.current;
      paused.kill('SIGSTOP');
      await mirrors.startSecond();
      paused.kill('SIGCONT');
    },
    'kill the mirror and a target node': () => (mirrors.restart(), restart(anyNode(target))),
    'kill a source node': () => restart(anyNode(source)),
    'kill a target node': () => restart(anyNode(target)),
    'pause a source node': () => pause(anyNode(source)),
    'pause a target node': () => pause(anyNode(target)),
    'kill a whole cluster': () => Promise.all((random.below(2) === 0 ? source : target).nodes.map(restart)),
  };
}

async function restart(node: NodeProcess): Promise<void> {
  await node.signal('SIGKILL');
  node.spawn();
  await node.ready();
}

/** The longer pauses cost the node its leaderships. */
async function pause(node: NodeProcess): Promise<void> {
  await node.signal('SIGSTOP');
  await sleep(1000 + random.below(11_000));
  await node.signal('SIGCONT');
}

async function expectExactCopy(source: ProcessCluster, target: ProcessCluster): Promise<void> {
  const before = await groupOffsets(source);
  const after = await groupOffsets(target);
  expect(after).toEqual(before);
  for (let partition = 0; partition < partitions; partition++) {
    const originals = await read(source, partition, 'read_committed');
    const copies = await read(target, partition, 'read_uncommitted');
    expect(copies.length).toBe(Math.ceil((faultCount * recordsPerFault - partition) / partitions));
    const wrong = copies.find(
      ({ offset, value, timestamp }, index) =>
        value !== index * partitions + partition ||
        timestamp !== originals[index]?.timestamp ||
        offset !== originals[index]?.offset,
    );
    expect(wrong).toBeUndefined();
    const nextValues = (log: typeof copies, committed: typeof before) =>
      committed.map((offsets) => must(log.find(({ offset }) => offset >= must(offsets.get(partition)))).value);
    expect(nextValues(copies, after)).toEqual(nextValues(originals, before));
  }
}

async function read({ bootstrap }: ProcessCluster, partition: number, isolation: string) {
  const flags = ['-Ceq', '-t', 'orders', '-f', '%o %T %s\n', '-X', `isolation.level=${isolation}`];
  const text = await runProgram({ program: 'kcat', args: ['-b', bootstrap, '-p', `${partition}`, ...flags] });
  return text
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [offset = NaN, timestamp, value] = line.split(' ').map(Number);
      return { offset, timestamp, value };
    });
}

/** Returns the offsets of each group by partition. */
async function groupOffsets({ bootstrap }: ProcessCluster): Promise<Map<number, number>[]> {
  const admin = new KafkaJs({
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    connectionTimeout: waitTimeoutMs,
  }).admin();
  await using _ = { [Symbol.asyncDispose]: () => admin.disconnect() };
  await admin.connect();
  return await Array.fromAsync(groups, async (groupId) => {
    const [orders] = await admin.fetchOffsets({ groupId });
    return new Map(must(orders).partitions.map(({ partition, offset }) => [partition, Number(offset)]));
  });
}
