/** Runs real tracing agents and NestJS on the packed @tidelog/kafkajs, and compares the spans with those of kafkajs. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { must } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import workspace from '../../../../package.json' with { type: 'json' };
import { packAll } from '../../../../scripts/release/pack.ts';

const agents = {
  datadog: ['dd-trace@6.24.0'],
  elastic: ['elastic-apm-node@4.18.0'],
  newrelic: ['newrelic@14.5.1'],
  opentelemetry: ['@opentelemetry/instrumentation-kafkajs@0.32.0', '@opentelemetry/sdk-trace-node@2.12.2'],
  sentry: ['@sentry/node@11.27.0'],
};
const nest = ['@nestjs/common@12.7.2', '@nestjs/core@12.7.0', '@nestjs/microservices@12.6.3'];
const directory = mkdtempSync(join(tmpdir(), 'tidelog-agents-'));
let replacement: string;
let servers: TestCluster;

beforeAll(async () => {
  const name = '@tidelog/kafkajs';
  replacement = must((await packAll(join(directory, 'release'), (one) => one === name)).get(name));
  servers = await createCluster();
});

afterAll(async () => {
  await servers.close();
  rmSync(directory, { recursive: true, force: true });
});

async function runIn(cwd: string, program: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd, timeout: 600_000 })).stdout;
}

/** Creates a project with @tidelog/kafkajs. Each agent needs its own, because their peer dependencies conflict. */
async function projectWith(packages: readonly string[]): Promise<string> {
  const project = mkdtempSync(join(directory, 'project-'));
  writeFileSync(join(project, 'package.json'), '{"private":true}');
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--no-package-lock'];
  await runIn(project, 'npm', 'install', ...flags, ...packages, `kafkajs@file:${replacement}`);
  return project;
}

test.each(Object.entries(agents))('%s records the same spans and headers as with kafkajs', async (agent, packages) => {
  const project = await projectWith(packages);
  // A nested project, which shares the agent but has the original kafkajs.
  const original = join(project, 'original');
  const kafkajs = realpathSync(resolve(import.meta.dirname, '../../node_modules/kafkajs'));
  cpSync(kafkajs, join(original, 'node_modules/kafkajs'), { recursive: true });
  const trace = async (cwd: string): Promise<{ spans: string[] }> => {
    cpSync(join(import.meta.dirname, '../programs/traced-kafkajs.cjs'), join(cwd, 'traced.cjs'));
    return JSON.parse(await runIn(cwd, process.execPath, 'traced.cjs', agent, servers.bootstrap));
  };
  const expected = await trace(original);
  expect(expected.spans.length).toBeGreaterThanOrEqual(5);
  expect(await trace(project), 'npm').toEqual(expected);
  const linked = mkdtempSync(join(project, 'pnpm-'));
  writeFileSync(join(linked, 'package.json'), '{"private":true}');
  await runIn(linked, 'npx', '--yes', workspace.packageManager, 'add', `kafkajs@file:${replacement}`);
  expect(await trace(linked), 'pnpm').toEqual(expected);
});

test('a NestJS client that only emits events connects and sends', async () => {
  const program = `
    import { ClientKafka } from '@nestjs/microservices';
    import { firstValueFrom } from 'rxjs';
    const client = new ClientKafka({ client: { brokers: [process.argv[2]], logLevel: 0 } });
    await client.connect();
    const [{ topicName }] = await firstValueFrom(client.emit('emitted', { item: 'pizza' }));
    await client.close();
    console.log(topicName);`;
  const project = await projectWith(nest);
  writeFileSync(join(project, 'nest.mjs'), program);
  expect(await runIn(project, process.execPath, 'nest.mjs', servers.bootstrap)).toBe('emitted\n');
});
