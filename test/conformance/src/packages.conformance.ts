/** Installs the packages built by `npm run release` into an empty project and uses them as their READMEs describe. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { build } from 'esbuild';
import { checkManifest } from '../../../scripts/release/check-manifest.ts';
import { packAll } from '../../../scripts/release/pack.ts';
import { must } from '@tidelog/core';
import { ProcessCluster } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { sameTypesProgram } from './support/kafkajs-types-program.ts';
import { runProgram } from './support/run-program.ts';
import { isAll } from './support/scale.ts';
import { passedTestsIn, recipeCount, writeRecipes } from './support/test-kit-recipes.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-packages-'));
const project = join(directory, 'project');
/** A project that installs @tidelog/kafkajs under the name kafkajs. */
const migratedProject = join(directory, 'changed-over');
const kafkajs = resolve(import.meta.dirname, '../node_modules/kafkajs');
const root = resolve(import.meta.dirname, '../../..');

let files: ReadonlyMap<string, string>;

beforeAll(async () => {
  files = await packAll(join(directory, 'release'));
  install(project, [...files.values()]);
  install(migratedProject, [must(files.get('@tidelog/testing')), `kafkajs@file:${files.get('@tidelog/kafkajs')}`]);
  symlinkSync(kafkajs, join(project, 'node_modules/kafkajs'));
  symlinkSync(kafkajs, join(migratedProject, 'node_modules/kafkajs-original'));
  symlinkSync(join(root, 'node_modules/vitest'), join(project, 'node_modules/vitest'));
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function install(into: string, packages: readonly string[]): void {
  mkdirSync(into);
  writeFileSync(join(into, 'package.json'), '{"private":true}');
  // Omit optional dependencies, because they would be downloaded from the registry and the packages must work without
  // them.
  const flags = ['--offline', '--omit=optional', '--no-audit', '--no-fund', '--no-package-lock'];
  runIn(into, 'npm', 'install', ...flags, ...packages);
  symlinkSync(join(root, 'node_modules/@types'), join(into, 'node_modules/@types'));
}

function runIn(cwd: string, program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

function run(program: string, ...args: readonly string[]): string {
  return runIn(project, program, ...args);
}

const command = (name: string): string => join(project, 'node_modules/.bin', name);

const body = `
  test('a record comes back', async () => {
    await using cluster = await createCluster();
    const kafka = new Kafka({ brokers: cluster.bootstrapBrokers });
    const producer = kafka.producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
    await producer.disconnect();
    const consumer = kafka.consumer({ groupId: 'billing' });
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const value = await new Promise((done) => {
      void consumer.run({ eachMessage: async ({ message }) => done(String(message.value)) });
    });
    await consumer.disconnect();
    assert.equal(value, 'one');
  });`;

test.each([
  [
    'an ES module',
    'orders.test.mjs',
    `import assert from 'node:assert';
     import { test } from 'node:test';
     import { createCluster } from '@tidelog/testing';
     import { Kafka } from 'kafkajs';`,
  ],
  [
    'CommonJS',
    'orders.test.cjs',
    `const assert = require('node:assert');
     const { test } = require('node:test');
     const { createCluster } = require('@tidelog/testing');
     const { Kafka } = require('kafkajs');`,
  ],
])('a test written as %s can use a cluster with kafkajs or @tidelog/kafkajs', (_, file, imports) => {
  for (const where of [project, migratedProject]) {
    writeFileSync(join(where, file), imports + body);
    expect(runIn(where, process.execPath, '--test', '--test-reporter=tap', file)).toContain('# pass 1');
  }
});

const recipeRuns = [
  ['vitest', '@tidelog/client'],
  ['jest', 'kafkajs'],
  ['node:test', '@tidelog/client'],
  ['vitest', 'kafkajs'],
  ['jest', '@tidelog/client'],
  ['node:test', 'kafkajs'],
] as const;

test.each(recipeRuns.slice(0, isAll ? Infinity : 2))("the test kit's recipes pass in %s with %s", (runner, client) => {
  const where = join(project, `recipes-${runner}-${client}`.replaceAll(/\W/g, '-'));
  const { args, tests } = writeRecipes(where, runner, client);
  expect(recipeCount).toBe(10);
  expect(passedTestsIn(runIn(where, process.execPath, ...args))).toBe(tests);
});

const typed = [
  '--noEmit',
  '--strict',
  '--module',
  'nodenext',
  '--target',
  'es2024',
  '--lib',
  'es2024,esnext.disposable',
];

test("@tidelog/kafkajs declares all of kafkajs's types, and each is interchangeable with the original", () => {
  const program = `
    import { CompressionTypes, Kafka, logLevel } from 'kafkajs';
    import type { Consumer, EachMessagePayload, KafkaConfig } from 'kafkajs';
    const config: KafkaConfig = { brokers: ['localhost:9092'], logLevel: logLevel.ERROR, retry: { retries: 2 } };
    const handle = async ({ topic, message }: EachMessagePayload): Promise<void> => console.log(topic, message.offset);
    const consumer: Consumer = new Kafka(config).consumer({ groupId: 'billing' });
    consumer.on(consumer.events.CRASH, ({ payload }) => console.log(payload.error.message, payload.restart));
    void consumer.run({ eachMessage: handle });
    const messages = [{ key: 'a', value: Buffer.from('b'), headers: { c: 'd' } }];
    void new Kafka(config).producer().send({ topic: 'orders', compression: CompressionTypes.GZIP, messages });`;
  writeFileSync(join(migratedProject, 'typed.mts'), program);
  const same = sameTypesProgram(readFileSync(join(kafkajs, 'types/index.d.ts'), 'utf8'));
  expect(same.names).toBe(178);
  writeFileSync(join(migratedProject, 'same.cts'), same.program);
  const { stdout, status } = spawnSync(join(root, 'node_modules/.bin/tsc'), [...typed, 'typed.mts', 'same.cts'], {
    cwd: migratedProject,
    encoding: 'utf8',
  });
  expect({ stdout, status }).toEqual({ stdout: '', status: 0 });
});

test("@tidelog/kafkajs has kafkajs's exports in each file that shares a path with kafkajs", () => {
  const program = `
    const assert = require('node:assert');
    const shapeOf = (value) => (typeof value === 'function' ? ['()'] : Object.keys(value));
    const files = require('node:fs').readdirSync('node_modules/kafkajs/src', { recursive: true });
    const shared = files.filter((file) => file.endsWith('.js') && file !== 'cluster-id.js');
    const paths = ['/index.js', '/src/errors', '/src/loggers', '/src/network/requestQueue'];
    const missing = [...paths, ...shared.map((file) => '/src/' + file)].flatMap((path) => {
      const ours = shapeOf(require('kafkajs' + path));
      return shapeOf(require('kafkajs-original' + path)).filter((name) => !ours.includes(name));
    });
    const [ours, theirs] = ['kafkajs', 'kafkajs-original'].map((name) => {
      const { createErrorFromCode } = require(name + '/src/protocol/error');
      const hash = (kind) => require(name + '/src/producer/partitioners/' + kind + '/murmur2')('key');
      const errors = [-1, 3, 6, 10, 16, 27, 9999].map(createErrorFromCode);
      const isInstance = errors[0] instanceof require(name).KafkaJSProtocolError;
      const fields = errors.map(({ name, type, code, retriable }) => [name, type, code, retriable]);
      return [hash('default'), hash('legacy'), isInstance, fields];
    });
    assert.deepStrictEqual(ours, theirs);
    assert.ok(Object.getOwnPropertyDescriptor(require('kafkajs'), 'Kafka').writable);
    console.log(missing.join());`;
  expect(runIn(migratedProject, process.execPath, '-e', program)).toBe(
    'lookupCodec,lookupCodecByAttributes,COMPRESSION_CODEC_MASK\n',
  );
});

test('the published type declarations are self-contained', () => {
  const program = `
    import { Kafka } from '@tidelog/client';
    import { createCluster, type TestCluster } from '@tidelog/testing';
    const cluster: TestCluster = await createCluster({ brokers: 3, settings: { 'num.partitions': 6 } });
    const brokers: string[] = cluster.bootstrapBrokers;
    await using kafka = new Kafka({ brokers });
    await cluster.close();`;
  writeFileSync(join(project, 'typed.mts'), program);
  expect(run(join(root, 'node_modules/.bin/tsc'), ...typed, 'typed.mts')).toBe('');
});

const roundTrip = `
  (async () => {
    const kafka = new Kafka(process.argv[2]);
    const orders = topic(process.argv[3], { key: string, value: json() });
    await kafka.producer().send(orders, { key: 'o-1', value: { item: 'pizza' } });
    const consumer = kafka.consumer({ group: process.argv[3], topics: [orders], stopAtEnd: true });
    for await (const { key, value } of consumer) console.log(key, value.item);
    await kafka.close();
  })();`;
const imported = `import { json, Kafka, string, topic } from '@tidelog/client';${roundTrip}`;

describe('the published client produces and consumes', () => {
  const expectRoundTrip = (program: string, file: string): void => {
    expect(run(program, file, inject('bootstrap'), `trip-${randomUUID()}`)).toBe('o-1 pizza\n');
  };

  test('from an ES module and from CommonJS', () => {
    writeFileSync(join(project, 'trip.mjs'), imported);
    writeFileSync(
      join(project, 'trip.cjs'),
      `const { json, Kafka, string, topic } = require('@tidelog/client');${roundTrip}`,
    );
    for (const file of ['trip.mjs', 'trip.cjs']) expectRoundTrip(process.execPath, file);
  });

  test('bundled into one ES module', async () => {
    const stdin = { contents: imported, resolveDir: project };
    const outfile = join(project, 'bundled.mjs');
    await build({ stdin, outfile, bundle: true, platform: 'node', format: 'esm', logLevel: 'error' });
    expectRoundTrip(process.execPath, outfile);
  });

  // Installing Bun takes a minute, so this test runs only with --all.
  const testOfAll = isAll ? test : () => undefined;
  testOfAll('under Bun', () => {
    const bun = join(directory, 'bun');
    mkdirSync(bun);
    writeFileSync(join(bun, 'package.json'), '{"private":true}');
    runIn(bun, 'npm', 'install', '--no-audit', '--no-fund', 'bun@1.5.0');
    writeFileSync(join(project, 'trip.ts'), imported);
    expectRoundTrip(join(bun, 'node_modules/.bin/bun'), 'trip.ts');
  });
});

test('the smoke test that CI runs on other operating systems passes', () => {
  cpSync(join(root, 'scripts/release/smoke-test.mjs'), join(project, 'smoke-test.mjs'));
  expect(run(process.execPath, '--test', '--test-reporter=tap', 'smoke-test.mjs')).toContain('# pass 2');
});

// These tests run only with --all, because they take a minute.
if (isAll) {
  test('publint and arethetypeswrong accept every package', () => {
    expect([...files.values()].flatMap(checkManifest)).toEqual([]);
  });

  test('one command installs the packages into an empty directory', () => {
    const empty = mkdtempSync(join(directory, 'empty-'));
    runIn(empty, 'npm', '--prefix', root, 'run', 'install-packages', '--', 'client', 'kafkajs');
    const program = `console.log(typeof require('@tidelog/client').Kafka, typeof require('kafkajs').Kafka)`;
    expect(runIn(empty, process.execPath, '-e', program)).toBe('function function\n');
  });
}

test("the tutorial's tests pass with its service", () => {
  const tutorial = readFileSync(join(root, 'docs/tutorial.md'), 'utf8');
  for (const [, file = '', code = ''] of tutorial.matchAll(/Save this as `(.*?)`:\n\n```js\n(.*?)```/gs)) {
    writeFileSync(join(project, file), code);
  }
  expect(run(process.execPath, '--test', '--test-reporter=tap', 'billing.test.mjs')).toContain('# pass 3');
});

test('tidelog-testing passes the bootstrap servers to any command', () => {
  const program = `console.log(/^127.0.0.1:\\d+$/.test(process.env.KAFKA_BOOTSTRAP_SERVERS))`;
  expect(run(command('tidelog-testing'), '--', process.execPath, '-e', program)).toBe('true\n');
});

test('the libraries do not contain the AWS SDK', () => {
  for (const name of ['client', 'kafkajs', 'testing']) {
    const bundle = readFileSync(join(project, 'node_modules/@tidelog', name, 'index.js'), 'utf8');
    expect([name, bundle.includes('AWS4-HMAC-SHA256')]).toEqual([name, false]);
  }
});

test('the tidelog command signs requests with its bundled SDK, and reports rejected credentials', async () => {
  const signatures: unknown[] = [];
  await using store = createServer((request, response) => {
    signatures.push(request.headers.authorization);
    response.writeHead(403).end('<Error><Code>InvalidAccessKeyId</Code></Error>');
  });
  const [port = 0] = await freePorts(1);
  await once(store.listen(port, '127.0.0.1'), 'listening');
  await using cluster = await ProcessCluster.prepare({
    brokers: 1,
    settings: { 'remote.storage.url': 's3://backups', 'remote.storage.endpoint': `http://127.0.0.1:${port}` },
  });
  const environment = { AWS_ACCESS_KEY_ID: 'wrong', AWS_SECRET_ACCESS_KEY: 'secret', AWS_REGION: 'eu-west-1' };
  const started = runProgram({
    program: command('tidelog'),
    args: ['server', cluster.node(1).propertiesFile],
    environment,
  });
  await expect(started).rejects.toThrow(/cannot use remote.storage.url s3:..backups: InvalidAccessKeyId.*credentials/);
  expect(signatures).toEqual([expect.stringMatching(/^AWS4-HMAC-SHA256 Credential=wrong\/\d+\/eu-west-1\//)]);
});

test('npx tidelog dev runs a cluster that stops when npx does, and leaves a code cache', async () => {
  const [port = 0] = await freePorts(1);
  const args = ['tidelog', 'dev', '--brokers', '1', '--port', String(port), '--ephemeral'];
  const cache = join(directory, 'cache');
  const env = { ...process.env, NODE_COMPILE_CACHE: cache };
  const npx = spawn('npx', args, { cwd: project, env, stdio: ['ignore', 'pipe', 'inherit'] });
  // 'close' fires only when every process that shares the pipe has exited, not just npx.
  const ended = new Promise((done) => void npx.once('close', done));
  let output = '';
  npx.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await expect.poll(() => output, { timeout: 60_000 }).toContain('Press Ctrl-C to stop the cluster.');
  const address = `localhost:${port}`;
  expect(run(command('tidelog'), 'topics', 'create', 'orders', '--bootstrap-server', address)).toContain('Created');
  npx.kill('SIGTERM');
  await ended;
  for (const profile of ['server', 'tools'])
    expect(globSync(`${profile}-*/command.cache`, { cwd: cache })).toHaveLength(1);
});
