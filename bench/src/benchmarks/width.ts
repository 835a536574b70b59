/** Runs each feature through each interface, at a usual size and at ten times that size, to find the slow paths. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, closeSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Readable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { errorMessage, must } from '@tidelog/base';
import { repositoryRoot, type NodeProcess } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import type { Cost, StepRequest } from '../programs/width-step.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { summarize, type Measurement } from '../support/measurement.ts';
import { cpuSeconds, startPeakBytes } from '../support/process-stats.ts';
import { nameOf, type CommandStep, type Feature, type Site } from '../width/feature.ts';
import { features } from '../width/features.ts';

const growth = 10;
const cli = join(repositoryRoot, 'packages/cli/bin/tidelog.mjs');
/** Makes a command write its resource usage to file descriptor 3 when it exits. */
const usageHook = `import { writeSync } from 'node:fs';
process.on('exit', () => writeSync(3, JSON.stringify(process.resourceUsage())));`;

export const width: Benchmark = {
  name: 'width',
  description: 'the CPU time and peak memory of each feature and interface, and their growth with ten times the work',
  rounds: 1,
  async run({ scaled, note, fail }) {
    const rows: Row[] = [];
    for (const feature of features) {
      note(feature.name);
      try {
        rows.push(...(await rowsOf(feature, scaled(feature.size))));
      } catch (error) {
        fail(`${feature.name}: ${errorMessage(error)}`);
      }
    }
    const worstOf = (row: Row): number => Math.max(...row.map((one) => summarize(one).ratio ?? 0));
    return rows.sort((one, other) => worstOf(other) - worstOf(one)).flat();
  },
};

/** The CPU time and the peak memory of a step. Their baseline is the usual size, so their ratio is the growth. */
type Row = readonly [Measurement, Measurement];

async function rowsOf(feature: Feature, size: number): Promise<Row[]> {
  const usual = await runFeature(feature, size);
  const large = await runFeature(feature, growth * size);
  return feature.steps.map((step, index) => {
    const measured = (unit: string, valueOf: (cost: Cost) => number): Measurement => ({
      name: `${feature.name}: ${nameOf(step)}`,
      unit,
      values: [valueOf(must(large[index]))],
      baseline: { name: `size ${size}`, values: [valueOf(must(usual[index]))] },
    });
    return [measured('ms', ({ cpuMs }) => cpuMs), measured('MiB', ({ peakBytes }) => peakBytes / 2 ** 20)];
  });
}

/** Returns the cost of each step: the CPU time of the broker and the client, and the larger of their peak memories. */
async function runFeature(feature: Feature, size: number): Promise<Cost[]> {
  const [apiUrl = '', registryUrl = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  await using node = await prepareBroker(tidelog, {
    'admin.listeners': apiUrl,
    'schema.registry.listeners': registryUrl,
    'group.initial.rebalance.delay.ms': 0,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  });
  if (feature.hasBucket) node.configure({ 'remote.storage.url': pathToFileURL(join(node.directory, 'bucket')).href });
  node.spawn();
  await node.ready();
  const site: Site = { size, bootstrap: node.bootstrap, apiUrl, registryUrl };
  const costs: Cost[] = [];
  for (const [index, step] of feature.steps.entries()) {
    const cpuBefore = cpuSeconds(node.pid);
    const peakBytes = startPeakBytes(node.pid);
    let client: Cost = { cpuMs: 0, peakBytes: 0 };
    if ('command' in step) client = await runCommand(step, site, node);
    else if ('route' in step) await get(`${apiUrl}/api/${step.route}`);
    else client = await runLibraryStep({ feature: feature.name, index, site });
    const cpuMs = client.cpuMs + 1000 * (cpuSeconds(node.pid) - cpuBefore);
    costs.push({ cpuMs, peakBytes: Math.max(client.peakBytes, peakBytes()) });
  }
  return costs;
}

async function runCommand({ command, input }: CommandStep, site: Site, { directory }: NodeProcess): Promise<Cost> {
  const inputFile = join(directory, 'input');
  writeFileSync(inputFile, Array.from(input?.(site.size) ?? [], (line) => `${line}\n`).join(''));
  const stdin = openSync(inputFile, 'r');
  const hook = `--import=data:text/javascript,${encodeURIComponent(usageHook)}`;
  const child = spawn(process.execPath, [hook, cli, ...command.split(' ')], {
    env: { ...process.env, KAFKA_BOOTSTRAP_SERVERS: site.bootstrap, SCHEMA_REGISTRY_URL: site.registryUrl },
    stdio: [stdin, 'ignore', 'pipe', 'pipe'],
  });
  closeSync(stdin);
  const [errors, usage] = await Promise.all([
    text(child.stderr as Readable),
    text(child.stdio[3] as Readable),
    once(child, 'close'),
  ]);
  if (child.exitCode !== 0) throw new Error(`tidelog ${command} failed: ${errors}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(usage) as NodeJS.ResourceUsage;
  return { cpuMs: (userCPUTime + systemCPUTime) / 1000, peakBytes: maxRSS * 1024 };
}

async function get(url: string): Promise<void> {
  const response = await fetch(url);
  const body = await response.text();
  if (!response.ok) throw new Error(`GET ${url} failed: ${body}`);
}

async function runLibraryStep(request: StepRequest): Promise<Cost> {
  using program = new ChildProgram('width-step.ts');
  return await program.run<Cost>(request);
}
