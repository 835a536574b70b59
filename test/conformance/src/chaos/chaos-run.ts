/**
 * One chaos run. It injects a seeded sequence of faults into three broker processes under load, and waits for recovery
 * after each fault. It then reads the whole topic, shuts the brokers down cleanly and checks the recorded history for
 * anomalies.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SeededRandom } from '@tidelog/base';
import { ProcessCluster, tidelogCommand } from '@tidelog/harness';
import { runProgram } from '../support/run-program.ts';
import { faults } from './faults.ts';
import { check, type Finding, type Observed } from './history.ts';
import { nodeIds, type Links } from './links.ts';
import { Producer, Reader, readEverything, RejectedProducer } from './load.ts';
import { NamespaceLinks } from './namespace-links.ts';
import { ProxyLinks } from './proxy-links.ts';
import { readReplica } from './replica-logs.ts';

export interface ChaosOptions {
  readonly seed: number;
  readonly minutes: number;
  readonly ratePerSecond?: number;
  readonly partitions?: number;
  /** True to partition the network with proxies even if network namespaces are available. */
  readonly proxies?: boolean;
  readonly log?: (line: string) => void;
}

export interface ChaosResult {
  readonly links: Links['kind'];
  /** Number of injected faults by name. */
  readonly faults: ReadonlyMap<string, number>;
  readonly sent: number;
  readonly acknowledged: number;
  readonly read: number;
  /** Number of deliberately invalid sends that the brokers rejected. */
  readonly rejected: number;
  /** For each fault, the longest interval in which a partition acknowledged no record, in milliseconds. */
  readonly recoveryMs: readonly number[];
  readonly findings: readonly Finding[];
}

const topic = 'chaos';
/** Minimum number of faults per run, even if a slow machine exceeds the requested duration. */
const faultsMin = 3;

export async function runChaos(options: ChaosOptions): Promise<ChaosResult> {
  const { log = () => undefined } = options;
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-chaos-'));
  const namespaces = options.proxies === true ? undefined : NamespaceLinks.create();
  await using links = namespaces ?? (await ProxyLinks.create());
  const cluster = await prepareCluster(links, directory);
  try {
    const result = await run(cluster, { ...options, links, log, directory });
    await cluster[Symbol.asyncDispose]();
    return result;
  } catch (error) {
    log(`the logs are kept in ${directory}`);
    log(await describeTopic(cluster.bootstrap));
    for (const node of cluster.nodes) log(`-- node ${node.nodeId} --\n${node.output().slice(-1500)}`);
    throw error;
  } finally {
    await Promise.all(cluster.nodes.map((node) => node.signal('SIGKILL')));
  }
}

async function prepareCluster(links: Links, directory: string): Promise<ProcessCluster> {
  const settings = {
    'default.replication.factor': 3,
    'min.insync.replicas': 2,
    'offsets.topic.replication.factor': 3,
    // Small segments, so that faults also hit segment rolls.
    'log.segment.bytes': 4 * 1024 * 1024,
  };
  const brokers = nodeIds.map((id) => links.addressOf(id));
  const cluster = await ProcessCluster.prepare({ brokers, settings, directory });
  for (const node of cluster.nodes) {
    node.configure(links.settingsOf(node.nodeId));
    node.runtime = { ...node.runtime, server: [...links.launcherOf(node.nodeId), ...node.runtime.server] };
  }
  return cluster;
}

interface RunOptions extends ChaosOptions {
  readonly links: Links;
  readonly log: (line: string) => void;
  readonly directory: string;
}

async function run(cluster: ProcessCluster, options: RunOptions): Promise<ChaosResult> {
  const { seed, minutes, links, log, directory, ratePerSecond = 1000, partitions = 4 } = options;
  const { bootstrap } = cluster;
  await cluster.startAll();
  await createTopic(bootstrap, partitions);
  const producer = new Producer({ bootstrap, topic, ratePerSecond, partitions });
  const rejected = new RejectedProducer({ bootstrap, topic });
  const reader = new Reader({ bootstrap, topic, file: join(directory, 'during') });
  const counts = new Map<string, number>();
  const recoveryMs: number[] = [];
  const random = new SeededRandom(seed);
  const names = Object.keys(faults);
  const until = Date.now() + minutes * 60_000;
  try {
    await producer.progress();
    while (Date.now() < until || recoveryMs.length < faultsMin) {
      const name = names[random.below(names.length)] ?? 'kill';
      producer.outage.begin(performance.now());
      await faults[name]?.({ cluster, links, random: random.fork(), log });
      counts.set(name, (counts.get(name) ?? 0) + 1);
      await producer.progress();
      const longestMs = Math.round(producer.outage.longestMs);
      recoveryMs.push(longestMs);
      log(`  ${producer.acknowledged} records acknowledged; longest partition stall: ${longestMs} ms`);
      await sleep(300 + random.below(1500));
    }
    rejected.kill();
    const produced = await producer.finish();
    const final = await readEverything({ bootstrap, topic, file: join(directory, 'final') });
    const during = await reader.finish();
    const replicas = await stopAndRead(cluster);
    const findings = check({ ...produced, during, final, replicas });
    const { sent, acknowledged } = produced;
    return {
      links: links.kind,
      faults: counts,
      sent,
      acknowledged: acknowledged.length,
      read: final.length,
      rejected: rejected.rejected,
      recoveryMs,
      findings,
    };
  } finally {
    producer.kill();
    rejected.kill();
    await reader.finish().catch(() => undefined);
  }
}

async function createTopic(bootstrap: string, partitions: number): Promise<void> {
  const what = ['--topic', topic, '--partitions', String(partitions), '--replication-factor', '3'];
  await runProgram(tidelogCommand('topics', 'create', '--bootstrap-server', bootstrap, ...what));
}

async function describeTopic(bootstrap: string): Promise<string> {
  const args = ['-b', bootstrap, '-L', '-t', topic];
  return await runProgram({ program: 'kcat', args, mayFail: true, timeoutMs: 10_000 });
}

/** Stops the brokers cleanly once they have caught up, and reads each replica's records from its segment files. */
async function stopAndRead(cluster: ProcessCluster): Promise<Map<number, Observed[]>> {
  await Promise.all(nodeIds.map((id) => cluster.node(id).ready()));
  // Give the followers time to fetch the last records.
  await sleep(1000);
  const replicas = new Map<number, Observed[]>();
  for (const id of nodeIds) await cluster.node(id).signal('SIGTERM');
  for (const id of nodeIds) replicas.set(id, readReplica(cluster.node(id).dataDirectory, topic));
  return replicas;
}
