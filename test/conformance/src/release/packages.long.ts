/** Installs the packages built by `npm run release` into an empty project and uses them as their READMEs describe. */
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { build } from 'esbuild';
import { packAll } from '../../../../scripts/release/pack.ts';
import { must } from '@tidelog/base';
import { ProcessCluster } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { createSaslCluster, runClientFeatures, user } from '../support/client-features.ts';
import { install, installWithTestTools, kafkajs, root, runIn } from '../support/installed-packages.ts';
import { sameTypesProgram } from '../support/kafkajs-types-program.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { runFile, runTestFile } from '../support/runtimes.ts';
import { passedTestsIn, recipeCount, writeRecipes } from '../support/test-kit-recipes.ts';
import { runWorkerTest } from '../support/workerd.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-packages-'));
const project = join(directory, 'project');
/** A project that installs @tidelog/kafkajs under the name kafkajs. */
const migratedProject = join(directory, 'changed-over');

beforeAll(async () => {
  const files = await packAll(join(directory, 'release'));
  installWithTestTools(project, [...files.values()]);
  install(migratedProject, [must(files.get('@tidelog/testing')), `kafkajs@file:${files.get('@tidelog/kafkajs')}`]);
  symlinkSync(kafkajs, join(migratedProject, 'node_modules/kafkajs-original'));
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function run(program: string, ...args: readonly string[]): string {
  return runIn(project, program, ...args);
}

/** Writes a file into the project, and returns its path. */
function write(name: string, contents: string): string {
  writeFileSync(join(project, name), contents);
  return join(project, name);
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
const moduleImports = `
  import assert from 'node:assert';
  import { test } from 'node:test';
  import { createCluster } from '@tidelog/testing';
  import { Kafka } from 'kafkajs';`;
const commonJsImports = `
  const assert = require('node:assert');
  const { test } = require('node:test');
  const { createCluster } = require('@tidelog/testing');
  const { Kafka } = require('kafkajs');`;

test.each([
  ['an ES module', 'orders.test.mjs', moduleImports],
  ['CommonJS', 'orders.test.cjs', commonJsImports],
])('a test written as %s can use a cluster with kafkajs or @tidelog/kafkajs', (_, file, imports) => {
  for (const where of [project, migratedProject]) {
    writeFileSync(join(where, file), imports + body);
    expect(runIn(where, process.execPath, '--test', '--test-reporter=tap', file)).toContain('# pass 1');
  }
});

test.each([
  ['vitest', '@tidelog/client'],
  ['jest', 'kafkajs'],
  ['node:test', '@tidelog/client'],
  ['vitest', 'kafkajs'],
  ['jest', '@tidelog/client'],
  ['node:test', 'kafkajs'],
] as const)("the test kit's recipes pass in %s with %s", (runner, client) => {
  const where = join(project, `recipes-${runner}-${client}`.replaceAll(/\W/g, '-'));
  const { args, tests } = writeRecipes(where, runner, client);
  expect(recipeCount).toBe(10);
  expect(passedTestsIn(runIn(where, process.execPath, ...args))).toBe(tests);
});

test('closing a cluster of the test kit leaves a code cache', () => {
  const env = { XDG_CACHE_HOME: join(directory, 'test-kit-cache') };
  const program = `require('@tidelog/testing').createCluster().then((cluster) => cluster.close())`;
  expect(spawnSync(process.execPath, ['-e', program], { cwd: project, env }).status).toBe(0);
  expect(globSync('tidelog/testing-*/test-kit.cache', { cwd: env.XDG_CACHE_HOME })).toHaveLength(1);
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
    import { Kafka, topic, type TypedTopic } from '@tidelog/client';
    import { SchemaRegistry } from '@tidelog/schemas';
    import { createCluster, type TestCluster } from '@tidelog/testing';
    const cluster: TestCluster = await createCluster({ brokers: 3, settings: { 'num.partitions': 6 } });
    const brokers: string[] = cluster.bootstrapBrokers;
    await using kafka = new Kafka({ brokers });
    const value = new SchemaRegistry(cluster.schemaRegistryUrl).avro({ type: 'array', items: 'long' });
    const totals: TypedTopic<Buffer | null, bigint[]> = topic('totals', { value });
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
const required = `const { json, Kafka, string, topic } = require('@tidelog/client');${roundTrip}`;

describe.for(['node', 'bun', 'deno'] as const)('on %s', (runtime) => {
  const options = runtime === 'node' ? {} : requireTools(runtime);

  test('the client works from an ES module, from CommonJS and from a bundle', options, async () => {
    const stdin = { contents: imported, resolveDir: project };
    const outfile = join(project, 'bundled.mjs');
    await build({ stdin, outfile, bundle: true, platform: 'node', format: 'esm', logLevel: 'error' });
    for (const file of [write('trip.mjs', imported), write('trip.cjs', required), outfile]) {
      const args = [inject('bootstrap'), `trip-${randomUUID()}`];
      expect(await runFile(runtime, file, { args, permissions: ['net'] })).toBe('o-1 pizza\n');
    }
  });

  test('every exported error class recognizes the errors of another copy of its package', options, async () => {
    const program = `
      for (const name of ['client', 'kafkajs', 'schemas']) {
        const [one, other] = [require('@tidelog/' + name), require('./copies/' + name + '/index.js')];
        const classes = Object.keys(one).filter((key) => one[key]?.prototype instanceof Error);
        const matches = (copy, a, b) => Object.create(one[a].prototype) instanceof copy[b];
        const wrong = classes.filter((a) => classes.some((b) => matches(one, a, b) !== matches(other, a, b)));
        console.log(name, String(one[classes[0]] !== other[classes[0]]), JSON.stringify(wrong));
      }`;
    cpSync(join(project, 'node_modules/@tidelog'), join(project, 'copies'), { recursive: true });
    expect(await runFile(runtime, write('copies.cjs', program), { permissions: ['env', 'read'] })).toBe(
      'client true []\nkafkajs true []\nschemas true []\n',
    );
  });
});

test('both clients work in concurrent requests of a Cloudflare Worker', requireTools('wrangler'), async () => {
  await using cluster = await createSaslCluster();
  const options = { brokers: cluster.bootstrapBrokers, sasl: { mechanism: 'PLAIN', ...user } };
  const worker = `
    import { Kafka } from '@tidelog/client';
    import { Kafka as KafkaJS } from '@tidelog/kafkajs';
    const options = ${JSON.stringify(options)};
    export default {
      async fetch({ url }) {
        const topic = new URL(url).pathname.slice(1);
        const producer = new KafkaJS({ ...options, ssl: true, logLevel: 0 }).producer();
        await producer.connect();
        await producer.send({ topic, messages: [{ value: 'x' }] });
        await producer.disconnect();
        await using kafka = new Kafka({ ...options, tls: true });
        const record = { value: 'x'.repeat(100_000) };
        await kafka.producer({ compression: topic }).send(topic, record);
        await kafka.producer({ transactionalId: topic }).transaction((one) => one.send(topic, record));
        await kafka.queue('jobs').add({});
        let count = 0;
        for await (const _ of kafka.consumer({ group: topic, topics: [topic] })) if (++count === 3) break;
        return new Response(topic + ' ' + count);
      },
      async test(_, { self }) {
        const request = async (codec) => (await self.fetch('http://worker/' + codec)).text();
        console.log((await Promise.all(['gzip', 'snappy', 'lz4', 'zstd'].map(request))).join());
      },
    };`;
  expect(await runWorkerTest(project, worker)).toContain('gzip 3,snappy 3,lz4 3,zstd 3');
});

describe.for(['bun', 'deno'] as const)('on %s', (runtime) => {
  const options = requireTools(runtime);

  test('the features of both clients work', options, async () => {
    expect(await runClientFeatures(runtime, project)).toBe('passed\n');
  });

  test("a test in the runtime's own test runner can use a cluster with @tidelog/kafkajs", options, async () => {
    const file = join(migratedProject, `${runtime}.test.mjs`);
    writeFileSync(file, moduleImports + body);
    expect(await runTestFile(runtime, file)).toBe(1);
  });

  test("the test kit's recipes pass", options, async () => {
    const where = join(project, `recipes-${runtime}`);
    const { tests } = writeRecipes(where, 'node:test', '@tidelog/client');
    expect(await runTestFile(runtime, join(where, 'recipes.test.cjs'))).toBe(tests);
  });

  test('the tidelog command reports that it requires Node.js', options, async () => {
    const started = runFile(runtime, join(project, 'node_modules/tidelog/bin/tidelog.mjs'), { args: ['--version'] });
    await expect(started).rejects.toThrow(/tidelog requires Node.js 26.15 or later, but it was started with/);
  });
});

test('the smoke test that CI runs on other operating systems passes', () => {
  cpSync(join(root, 'scripts/release/smoke-test.mjs'), join(project, 'smoke-test.mjs'));
  expect(run(process.execPath, '--test', '--test-reporter=tap', 'smoke-test.mjs')).toContain('# pass 7');
});

test('tidelog-testing passes the bootstrap servers to any command', () => {
  const program = `console.log(/^127.0.0.1:\\d+$/.test(process.env.KAFKA_BOOTSTRAP_SERVERS))`;
  expect(run(command('tidelog-testing'), '--', process.execPath, '-e', program)).toBe('true\n');
});

test('the libraries do not contain the AWS SDK', () => {
  for (const name of ['client', 'kafkajs', 'testing']) {
    const files = globSync(join(project, 'node_modules/@tidelog', name, '**/*.js'));
    expect(files).not.toEqual([]);
    expect(files.filter((file) => readFileSync(file, 'utf8').includes('AWS4-HMAC-SHA256'))).toEqual([]);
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
  // The server reloads its credentials and retries once, in case they were rotated.
  const signature: unknown = expect.stringMatching(/^AWS4-HMAC-SHA256 Credential=wrong\/\d+\/eu-west-1\//);
  expect(signatures).toEqual([signature, signature]);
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

test('one command installs the packages into an empty directory', () => {
  const empty = mkdtempSync(join(directory, 'empty-'));
  runIn(empty, 'npm', '--prefix', root, 'run', 'install-packages', '--', 'client', 'kafkajs');
  const program = `console.log(typeof require('@tidelog/client').Kafka, typeof require('kafkajs').Kafka)`;
  expect(runIn(empty, process.execPath, '-e', program)).toBe('function function\n');
});
