/**
 * Follows the evaluation guide on three hosts in network namespaces, with half a core and 512 MiB each, TLS and the
 * backup. It applies each fault once. TIDELOG_SOAK_MINUTES repeats the faults for that long, on alternating hosts.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import { replicationSettings } from '@tidelog/config';
import { ObjectStore, ProcessCluster, repositoryRoot, tidelogCommand, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { nodeIds } from '../chaos/links.ts';
import { NamespaceLinks } from '../chaos/namespace-links.ts';
import { BackgroundProcess } from '../support/background-process.ts';
import { suspiciousLines } from '../support/broker-health.ts';
import { canUseCgroups, Cgroup } from '../support/cgroup.ts';
import { replacePlaceholders, runSection, type Placeholders } from '../support/documented-commands.ts';
import { requireThat, requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { pollOptions } from '../support/timeouts.ts';

interface Fault {
  readonly name: string;
  readonly command: string;
  readonly maxPauseMs: number;
}

interface Trial {
  readonly directory: string;
  readonly links: NamespaceLinks;
  readonly bucketPort: number;
}

const page = 'docs/operate/evaluating.md';
const minutes = Number(process.env['TIDELOG_SOAK_MINUTES'] ?? 0);
const restartDelayMs = 10_000;
const options = {
  ...requireTools('rclone'),
  ...requireThat(canUseCgroups, 'hosts with limits need root on Linux, and cgroup v1'),
  timeout: (minutes + 60) * 60_000,
};

const faults = Array.from(
  readFileSync(join(repositoryRoot, page), 'utf8').matchAll(/^\| (.+) \| `(.+)` \| (\d+) s \|$/gm),
  ([, name = '', command = '', seconds]): Fault => ({ name, command, maxPauseMs: 1000 * Number(seconds) }),
);

test('the soak test finds no violation during the faults of the evaluation guide', options, async () => {
  await using cleanup = new AsyncDisposableStack();
  const directory = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'tidelog-trial-'))).path;
  const links = cleanup.use(must(NamespaceLinks.create()));
  const store = cleanup.use(await ObjectStore.start('rclone'));
  const forwarder = await forward(links.clientHost, new URL(store.endpoint));
  cleanup.defer(() => void forwarder.close());
  const trial = { directory, links, bucketPort: (forwarder.address() as AddressInfo).port };
  const cluster = await startHosts(trial, store, cleanup);
  const restarted: number[] = [];
  for (const node of cluster.nodes) cleanup.use(restartAfterExit(node, () => restarted.push(node.nodeId)));

  const connection = ['--bootstrap-server', cluster.bootstrap, '--command-config', `${directory}/admin.properties`];
  const soak = cleanup.use(new BackgroundProcess(tidelogCommand('debug', 'soak', '--json', ...connection)));
  const printed = (): string[] => soak.output.match(/^\{.*\}$/gm) ?? [];
  await expect.poll(printed, pollOptions).not.toEqual([]);
  const applyAndReport = async (fault: Fault, hosts: readonly number[]): Promise<void> => {
    const before = printed().length;
    await Promise.all(hosts.map((host) => apply(fault, host, trial)));
    await sleep(restartDelayMs);
    const killed = fault.command.startsWith('fuser -k 9092') ? hosts : [];
    await expect.poll(() => restarted.length, pollOptions).toBeGreaterThanOrEqual(killed.length);
    await expect.poll(() => remainingProblems(connection), pollOptions).toEqual([]);
    // A node that exceeds its memory limit is killed without a log line.
    expect(restarted.splice(0), `the nodes that exited during "${fault.name}"`).toEqual(killed);
    const events = printed()
      .slice(before)
      .map((line) => JSON.parse(line) as { activity: string; durationMs?: number });
    const pauses = events.flatMap(({ activity, durationMs }) => (durationMs ? `${activity} ${durationMs} ms` : []));
    // The stated pauses are targets, which a busy machine can miss.
    const isMissed = events.some(({ durationMs = 0 }) => durationMs > fault.maxPauseMs);
    const missed = isMissed ? ' (longer than the guide states)' : '';
    process.stdout.write(`${fault.name} on ${hosts.join()}: ${pauses.join(', ') || 'no pause'}${missed}\n`);
  };

  const ofOneHost = faults.slice(0, -1);
  const endsAt = Date.now() + minutes * 60_000;
  for (let count = 0; count < ofOneHost.length || Date.now() < endsAt; count++) {
    const round = Math.floor(count / ofOneHost.length);
    await applyAndReport(must(ofOneHost[count % ofOneHost.length]), [must(nodeIds[(count + round) % nodeIds.length])]);
  }
  await applyAndReport(must(faults.at(-1)), nodeIds);

  soak.kill('SIGINT');
  expect(await soak.exited, soak.output.slice(-4000)).toBe(0);
  process.stdout.write(`${printed().at(-1)}\n`);
  expect([restarted, cluster.nodes.every((node) => node.isRunning)]).toEqual([[], true]);
  expect(cluster.nodes.flatMap((node) => suspiciousLines(node.output()))).toEqual([]);
});

async function startHosts(trial: Trial, store: ObjectStore, cleanup: AsyncDisposableStack): Promise<ProcessCluster> {
  const { directory, links, bucketPort } = trial;
  const addresses = nodeIds.map((id) => links.addressOf(id));
  await runProgram(
    tidelogCommand('security', 'certs', 'dev', directory, ...addresses.flatMap(({ host }) => ['--host', host])),
  );
  for (const id of nodeIds) {
    await runSection(page, 'Starting the cluster', { placeholders: placeholdersOf(id, trial) });
    cleanup.defer(() => void execFileSync('umount', ['--lazy', volumeOf(id, trial)]));
  }
  const cgroups = nodeIds.map(() => cleanup.use(new Cgroup()));
  const settings = {
    ...replicationSettings(3),
    ...store.settings('trial'),
    'remote.storage.endpoint': `http://${links.clientHost}:${bucketPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': `${directory}/node.pem`,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': `${directory}/ca.pem`,
  };
  const cluster = cleanup.use(await ProcessCluster.prepare({ brokers: addresses, settings }));
  for (const [index, node] of cluster.nodes.entries()) {
    const cgroup = must(cgroups[index]);
    cgroup.limitCpu(0.5);
    cgroup.limitMemory(512 * 1024 * 1024);
    node.configure({ 'log.dirs': `${volumeOf(node.nodeId, trial)}/data` });
    node.runtime = { ...node.runtime, server: cgroup.wrap([...links.launcherOf(node.nodeId), ...node.runtime.server]) };
  }
  await cluster.startAll();
  return cluster;
}

/** Stands for the guide's restart loop. */
function restartAfterExit(node: NodeProcess, onRestart: () => void): Disposable {
  let runningAt = Date.now();
  return setInterval(() => {
    if (node.isRunning) runningAt = Date.now();
    if (Date.now() - runningAt < restartDelayMs) return;
    node.spawn();
    onRestart();
  }, 100);
}

/** A host has one network interface for each peer, so a command that names an interface runs for each of them. */
async function apply({ command }: Fault, host: number, trial: Trial): Promise<void> {
  const [program = '', ...launcher] = trial.links.launcherOf(host);
  const interfaces = command.includes('eth0') ? trial.links.interfacesOf(host) : [''];
  const lines = interfaces.map((eth0) => replacePlaceholders(command, { ...placeholdersOf(host, trial), eth0 }));
  await Promise.all(lines.map((line) => runProgram({ program, args: [...launcher, 'bash', '-c', line] })));
}

function volumeOf(host: number, { directory }: Trial): string {
  return `${directory}/volume-${host}`;
}

function placeholdersOf(host: number, trial: Trial): Placeholders {
  const volume = volumeOf(host, trial);
  return { '/var/tmp/trial.img': `${volume}.img`, '/mnt/trial': volume, 'dport 443': `dport ${trial.bucketPort}` };
}

/** Returns the findings of `doctor` for which the guide waits. */
async function remainingProblems(connection: readonly string[]): Promise<string[]> {
  const output = await runProgram({ ...tidelogCommand('doctor', '--json', ...connection), mayFail: true });
  const { findings } = JSON.parse(output) as { findings: { cause: string; severity: string; problem: string }[] };
  return findings
    .filter(({ cause, severity }) => severity === 'error' || severity === 'unknown' || cause === 'under-replicated')
    .map(({ problem }) => problem);
}

/** Makes a server on the loopback address reachable from the hosts. */
async function forward(host: string, target: URL): Promise<Server> {
  const server = createServer((socket) => {
    // The faults reset these connections, which is not a failure of the test.
    pipeline(socket, connect(Number(target.port), target.hostname), socket, () => undefined);
  });
  await once(server.listen(0, host), 'listening');
  return server;
}
