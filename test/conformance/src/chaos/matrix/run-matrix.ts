/**
 * Applies each partial fault to a plain broker and to the active controller, and measures the outage while the fault
 * persists. Each cell has a new cluster of three nodes with default timeouts, so cells do not affect each other.
 *
 *   start ─▶ produce ─▶ inject ─▶ measure ─▶ run doctor ─▶ repair ─▶ read the topic and check the history
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { must } from '@tidelog/base';
import {
  apacheKafka,
  kafkaVersion,
  ProcessCluster,
  repositoryRoot,
  tidelogCommand,
  tidelogSource,
  toolPath,
} from '@tidelog/harness';
import { runProgram } from '../../support/run-program.ts';
import { check } from '../history.ts';
import { nodeIds } from '../links.ts';
import { Producer, readEverything } from '../load.ts';
import { NamespaceLinks } from '../namespace-links.ts';
import { DefaultClient } from './default-client.ts';
import { LoopVolume } from './loop-volume.ts';
import { partialFaults, type DiskName } from './partial-faults.ts';
import {
  formatDiagnosis,
  formatOutage,
  recordResult,
  targets,
  violationsOf,
  type Cell,
  type DoctorFinding,
  type Measurement,
} from './results.ts';

export interface MatrixOptions {
  readonly system: Cell['system'];
  /** Selects the cells whose names contain this text. */
  readonly only: string;
  /** How long each fault is measured. */
  readonly seconds: number;
  /** The JSON file to update after each cell. */
  readonly file: string;
  /** The directory in which to keep the nodes' logs. */
  readonly logs?: string | undefined;
}

const topic = 'matrix';
const clientTopic = 'matrix-client';
/** Every node leads two partitions, each with a different next replica. */
const assignment = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
  [1, 3, 2],
  [2, 1, 3],
  [3, 2, 1],
];
/** The load is light, so Kafka's JVMs are tuned for a fast start. */
const javaFlags = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const warmUpMs = 5000;

/** Short timeouts make the producer measure the cluster and not itself. */
const producerArgs = [
  'socket.timeout.ms=4000',
  'request.timeout.ms=3000',
  'socket.connection.setup.timeout.ms=2000',
  'topic.metadata.refresh.interval.ms=1000',
  'metadata.max.age.ms=300000',
].flatMap((setting) => ['-X', setting]);
/** The padding makes every batch a large packet. */
const load = { ratePerSecond: 60, feedIntervalMs: 500, paddingBytes: 1500, args: producerArgs };

/** Returns true if every cell ran and none had a violation. */
export async function runMatrix(options: MatrixOptions): Promise<boolean> {
  const { system, only, file } = options;
  const all = Object.keys(partialFaults).flatMap((fault) => targets.map((target) => ({ system, fault, target })));
  const cells = all.filter((cell) => nameOf(cell).includes(only));
  if (cells.length === 0) throw new Error(`unknown cell "${only}"; expected part of: ${all.map(nameOf).join('; ')}`);
  const version = system === 'kafka' ? kafkaVersion : currentCommit();
  // Finish the cleanup after a signal. A file system that stays frozen blocks every process that touches it.
  const interrupt = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interrupt.abort());
  let isPassed = true;
  for (const cell of cells) {
    if (interrupt.signal.aborted) return false;
    try {
      const result = await measure(cell, options, interrupt.signal);
      recordResult(file, { ...cell, version, date: new Date().toISOString(), ...result });
      const { acknowledged, anomalies } = result;
      const doctor = system === 'kafka' ? '' : `; doctor reports ${formatDiagnosis(result)}`;
      const records = `${acknowledged} records acknowledged, ${anomalies.length} anomalies`;
      console.log(`${nameOf(cell)}: outage ${formatOutage(result)}; ${records}${doctor}`);
      const violations = violationsOf({ ...cell, ...result });
      for (const violation of violations.slice(0, 10)) console.error(`  ${violation}`);
      if (violations.length > 0) isPassed = false;
    } catch (error) {
      console.error(`${nameOf(cell)}: failed:`, error);
      isPassed = false;
    }
  }
  return isPassed;
}

async function measure(cell: Cell, { seconds, logs }: MatrixOptions, signal: AbortSignal): Promise<Measurement> {
  const faultMs = seconds * 1000;
  await using cleanup = new AsyncDisposableStack();
  const { cluster, links, volumes, directory } = await startCluster(cell, cleanup);
  if (logs !== undefined) cleanup.defer(() => saveLogs(cluster, join(logs, nameOf(cell).replaceAll(/\W+/g, '-'))));
  const { bootstrap } = cluster;
  await using kafka = new Kafka(bootstrap);
  while ((await kafka.admin.describeCluster()).brokers.length < nodeIds.length) await sleep(200, undefined, { signal });
  await kafka.admin.createTopics({ [topic]: { assignment }, [clientTopic]: { assignment } });
  const partitions = assignment.length;
  const producer = new Producer({ bootstrap, topic, partitions, ...load });
  cleanup.defer(() => producer.kill());
  const clients: DefaultClient[] = [];
  const addClient = (): void => {
    if (cell.system === 'kafka') return;
    clients.push(cleanup.use(new DefaultClient({ bootstrap, topic: clientTopic, partitions })));
  };
  addClient();
  await producer.progress();
  await sleep(warmUpMs, undefined, { signal });
  const { leaderId } = await kafka.admin.describeMetadataQuorum();
  const nodeId = cell.target === 'controller' ? leaderId : must(nodeIds.find((id) => id !== leaderId));
  const node = cluster.node(nodeId);

  for (const { outage } of [producer, ...clients]) outage.begin(performance.now());
  const repair = must(partialFaults[cell.fault]).inject({ node, links, volumes: volumes.get(nodeId) ?? new Map() });
  let observed: Pick<Measurement, 'outageMs' | 'isUnresolved' | 'clientOutageMs' | 'doctor'>;
  try {
    await sleep(faultMs / 2, undefined, { signal });
    // Some faults affect only new connections.
    addClient();
    await sleep(faultMs / 2, undefined, { signal });
    const now = performance.now();
    observed = {
      outageMs: producer.outage.totalMs(now),
      isUnresolved: producer.outage.isUnresolved(now),
      ...(cell.system === 'tidelog' && {
        clientOutageMs: Math.max(...clients.map(({ outage }) => outage.totalMs(now))),
        doctor: await runDoctor(bootstrap, directory),
      }),
    };
  } finally {
    await repair();
  }

  if (!node.isRunning) node.spawn();
  await producer.progress();
  const produced = await producer.finish();
  await waitForSameLeaders(cluster, signal);
  if (cell.system === 'tidelog' && !node.isRunning) throw new Error(`node ${nodeId} exited after the repair`);
  const final = await readEverything({ bootstrap, topic, file: join(directory, 'final') });
  const findings = check({ ...produced, final, during: [], replicas: new Map() });
  const anomalies = findings.map(({ anomaly, detail }) => `${anomaly}: ${detail}`);
  return { nodeId, faultMs, ...observed, acknowledged: produced.acknowledged.length, anomalies };
}

async function startCluster({ system, fault }: Cell, cleanup: AsyncDisposableStack) {
  const directory = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'tidelog-matrix-'))).path;
  const links = cleanup.use(NamespaceLinks.create());
  if (links === undefined) throw new Error('cannot create network namespaces. Run as root on Linux, with iproute2');
  const volumes = new Map<number, Map<DiskName, LoopVolume>>();
  for (const id of partialFaults[fault]?.needsVolumes === true ? nodeIds : []) {
    const create = (name: DiskName) =>
      [name, cleanup.use(LoopVolume.create(join(directory, `${name}-${id}`)))] as const;
    volumes.set(id, new Map([create('data'), create('metadata')]));
  }
  const cluster = cleanup.use(
    await ProcessCluster.prepare({
      brokers: nodeIds.map((id) => links.addressOf(id)),
      settings: replicationSettings(nodeIds.length),
      runtime: system === 'kafka' ? apacheKafka([...javaFlags, '-cp', toolPath('kafka')]) : tidelogSource(),
    }),
  );
  for (const node of cluster.nodes) {
    const own = volumes.get(node.nodeId);
    if (own) node.configure({ 'log.dirs': own.get('data')?.path, 'metadata.log.dir': own.get('metadata')?.path });
    node.runtime = { ...node.runtime, server: [...links.launcherOf(node.nodeId), ...node.runtime.server] };
  }
  if (system === 'kafka') await cluster.format();
  await cluster.startAll();
  return { cluster, links, volumes, directory };
}

/** A former leader serves its outdated log until it has the current metadata, which would look like lost records. */
async function waitForSameLeaders({ nodes }: ProcessCluster, signal: AbortSignal): Promise<void> {
  const leadersAt = async (address: string): Promise<string | undefined> => {
    const metadata = await runProgram({ program: 'kcat', args: ['-L', '-b', address, '-t', topic], mayFail: true });
    return metadata.match(/partition \d+, leader \d+/g)?.join();
  };
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(90_000)]);
  for (;;) {
    const running = nodes.filter(({ isRunning }) => isRunning);
    const views = new Set(await Promise.all(running.map(({ bootstrap }) => leadersAt(bootstrap))));
    if (views.size === 1 && !views.has(undefined)) return;
    await sleep(500, undefined, { signal: deadline });
  }
}

/** Returns the errors, with paths that are relative to the cell's directory. */
async function runDoctor(bootstrap: string, directory: string): Promise<DoctorFinding[]> {
  const command = tidelogCommand('doctor', '--json', '--bootstrap-server', bootstrap);
  const output = await runProgram({ ...command, mayFail: true });
  const { findings } = JSON.parse(output.replaceAll(`${directory}/`, '')) as { findings: DoctorFinding[] };
  return findings
    .filter(({ severity }) => severity === 'error')
    .map(({ cause, severity, problem, nodeId }) => ({ cause, severity, problem, nodeId }));
}

function saveLogs({ nodes }: ProcessCluster, directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const node of nodes) writeFileSync(join(directory, `${node.nodeId}.log`), node.output());
}

function nameOf({ fault, target }: Cell): string {
  return `${fault} on the ${target}`;
}

function currentCommit(): string {
  return execFileSync('git', ['describe', '--always', '--dirty'], { cwd: repositoryRoot, encoding: 'utf8' }).trim();
}
