/** Overloads three nodes that are equally short of disk speed or CPU, with records or with new connections. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { must, silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { ProcessCluster, tidelogCommand, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { LoopVolume } from '../chaos/matrix/loop-volume.ts';
import { suspiciousLines } from '../support/broker-health.ts';
import { canUseCgroups, Cgroup } from '../support/cgroup.ts';
import { requireThat } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { sasl, securitySettings } from '../support/security-settings.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';
import { pollOptions } from '../support/timeouts.ts';

interface Container {
  readonly volume: LoopVolume;
  readonly cgroup: Cgroup;
}

interface Overload {
  readonly name: string;
  /** Returns a function that lifts the limit. */
  readonly limit: (container: Container) => () => void;
  /** The number of clients, each of which writes to its own topic as fast as it can. */
  readonly clients: number;
  readonly recordsPerSend: number;
  readonly recordBytes: number;
}

const peakMs = 70_000;
const partitions = 3;
const requireCgroups = requireThat(canUseCgroups, 'limits need root on Linux, and cgroup v1');

const slowDisks: Overload = {
  name: 'disk',
  limit: ({ cgroup, volume }) => cgroup.limitWrites(volume.path, { iops: 100, bytesPerSecond: 10e6 }),
  // A client waits for the disks, so the sends in flight must be seconds of their work.
  clients: 4,
  recordsPerSend: 1200,
  recordBytes: 4000,
};
const slowCpus: Overload = {
  name: 'cpu',
  limit: ({ cgroup }) => cgroup.limitCpu(0.1),
  clients: 40,
  recordsPerSend: partitions,
  recordBytes: 20,
};

test(
  'overloaded nodes stay reachable, name the cause and lose nothing',
  { ...requireCgroups, timeout: 1_800_000 },
  async () => {
    await using cleanup = new AsyncDisposableStack();
    const { path } = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'tidelog-overload-')));
    const containers = [1, 2, 3].map((id) => ({
      volume: cleanup.use(LoopVolume.create(join(path, `volume-${id}`))),
      cgroup: cleanup.use(new Cgroup()),
    }));
    const cluster = cleanup.use(await ProcessCluster.prepare({ brokers: 3, settings: replicationSettings(3) }));
    for (const [index, node] of cluster.nodes.entries()) {
      const { volume, cgroup } = must(containers[index]);
      node.configure({ 'log.dirs': volume.path });
      node.runtime = { ...node.runtime, server: cgroup.wrap(node.runtime.server) };
    }
    await cluster.startAll();

    const ofDisks = await runOverload(cluster, containers, slowDisks);
    expect(ofDisks).toContain('disk-slow');
    expect(ofDisks).not.toContain('broker-busy');

    const ofCpus = await runOverload(cluster, containers, slowCpus);
    expect(ofCpus).toContain('broker-busy');
    expect(ofCpus.filter((cause) => cause.startsWith('disk-'))).toEqual([]);

    expect(cluster.nodes.flatMap((node) => suspiciousLines(node.output()))).toEqual([]);
  },
);

test(
  'bursts of connections are not mistaken for a fault of the network or the configuration',
  { ...requireCgroups, timeout: 900_000 },
  async () => {
    await using cleanup = new AsyncDisposableStack();
    const { path } = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'tidelog-overload-')));
    await runProgram({ ...tidelogCommand('security', 'certs', 'dev'), cwd: path });
    const cgroups = [1, 2, 3].map(() => cleanup.use(new Cgroup()));
    const settings = { ...securitySettings(path), ...replicationSettings(3) };
    const cluster = cleanup.use(await ProcessCluster.prepare({ brokers: 3, settings }));
    for (const [index, node] of cluster.nodes.entries()) {
      node.configure({ listeners: `SASL_SSL://${node.bootstrap},CONTROLLER://${node.host}:${node.controllerPort}` });
      node.runtime = { ...node.runtime, server: must(cgroups[index]).wrap(node.runtime.server) };
    }
    await cluster.startAll();
    for (const cgroup of cgroups) cgroup.limitCpu(0.1);

    const security = { sasl, tls: { ca: readFileSync(join(path, 'certs/ca.pem')) } };
    const connectTo = async ({ bootstrap }: NodeProcess): Promise<void> => {
      await using kafka = new Kafka({ brokers: bootstrap, ...security, timeoutMs: 600_000, logger: silentLogger });
      await kafka.admin.describeCluster();
    };
    const causes: string[] = [];
    // The last burst hits a node that has just started, when its peers have to connect again too.
    const restarted = cluster.node(2);
    for (const nodes of [[cluster.node(1)], cluster.nodes, [restarted]]) {
      if (nodes[0] === restarted) {
        await restarted.signal('SIGTERM');
        restarted.spawn();
        await restarted.ready();
      }
      const burst = Promise.all(nodes.flatMap((node) => Array.from({ length: 200 }, () => connectTo(node))));
      const hasEnded = (): Promise<unknown> => Promise.race([burst, sleep(1000)]);
      do causes.push(...(await causesOf(cluster, '--command-config', join(path, 'admin.properties'))));
      while ((await hasEnded()) === undefined);
    }

    const logged = cluster.nodes.flatMap((node) => node.output().match(/(?<="cause":")[\w-]+/g) ?? []);
    const all = new Set([...causes, ...logged]);
    for (const node of cluster.nodes)
      process.stdout.write(
        node
          .output()
          .match(/.*network-partition.*\n/g)
          ?.join('') ?? '',
      );
    expect(all).toContain('node-unresponsive');
    expect(['network-partition', 'advertised-listener'].filter((cause) => all.has(cause))).toEqual([]);
    expect(causes).not.toContain('no-quorum');
  },
);

/** Runs a peak under the limits, checks all records, and returns the causes that `doctor` reported meanwhile. */
async function runOverload(cluster: ProcessCluster, containers: Container[], overload: Overload): Promise<string[]> {
  const { name, limit, clients, recordsPerSend, recordBytes } = overload;
  await using cleanup = new AsyncDisposableStack();
  const newClient = (): Kafka => cleanup.use(new Kafka({ brokers: cluster.bootstrap, logger: silentLogger }));
  const kafka = newClient();
  const topics = Array.from({ length: clients }, (_, client) => `${name}-${client}`);
  await kafka.admin.createTopics(Object.fromEntries(topics.map((topic) => [topic, { partitions }])));
  await expect.poll(() => causesOf(cluster), pollOptions).toEqual([]);

  const limits = cleanup.use(new DisposableStack());
  for (const container of containers) limits.defer(limit(container));
  const textOf = (number: number): string => `${number}`.padEnd(recordBytes);
  const options = { partitions, textOf, atOnce: recordsPerSend, pauseMs: 0, deliveryTimeoutMs: 600_000 };
  const writers = topics.map((topic) => new SteadyWriter({ kafka: newClient(), topic, ...options }));
  const causes = new Set<string>();
  for (const endsAt = Date.now() + peakMs; Date.now() < endsAt; await sleep(2000)) {
    await using newcomer = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
    expect((await newcomer.admin.describeCluster()).brokers).not.toEqual([]);
    for (const cause of await causesOf(cluster)) causes.add(cause);
  }
  const stallMs = Math.max(...writers.map((writer) => writer.takeLongestStallMs()));
  const counts = await Promise.all(writers.map((writer) => writer.stop()));
  limits.dispose();

  const total = counts.reduce((sum, count) => sum + count);
  process.stdout.write(
    `Short of ${name}: ${total} records, longest wait ${stallMs} ms, causes ${[...causes].join()}\n`,
  );
  for (const [index, topic] of topics.entries()) {
    const expected = numbersBy(partitions, must(counts[index]));
    // A diff of these arrays would be too long to read.
    const isComplete = isDeepStrictEqual(await numbersIn(kafka, topic, partitions), expected);
    expect(isComplete, `each record of ${topic} appears once, in order`).toBe(true);
  }
  return [...causes];
}

/** Returns the causes of the findings of `doctor`, without its notes and the errors that were logged earlier. */
async function causesOf({ bootstrap }: ProcessCluster, ...flags: string[]): Promise<string[]> {
  const command = tidelogCommand('doctor', '--json', '--bootstrap-server', bootstrap, ...flags);
  const { findings } = JSON.parse(await runProgram({ ...command, mayFail: true })) as {
    findings: { cause: string; severity: string }[];
  };
  for (const one of findings) if (one.cause === 'network-partition') process.stdout.write(`${JSON.stringify(one)}\n`);
  const problems = findings.filter(({ severity }) => severity !== 'info').map(({ cause }) => cause);
  return problems.filter((cause) => cause !== 'logged-error');
}
