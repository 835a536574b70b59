/** Runs the packed packages with the third-party libraries that their READMEs name. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ObjectStore } from '@tidelog/harness';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packAll } from '../../../../scripts/release/pack.ts';
import { codeBlocks, runShell } from '../support/documented-commands.ts';
import { requireTools } from '../support/requirements.ts';

const page = 'packages/client/README.md';
const libraries = {
  '@aws-sdk/client-s3': '3.1194.0',
  '@opentelemetry/api': '1.9.0',
  '@opentelemetry/sdk-trace-node': '2.12.2',
  '@types/node': '22.15.3',
  arktype: '3.0.7',
  pino: '10.4.0',
  rxjs: '7.8.2',
  sinon: '22.1.0',
  typescript: '5.4.5',
  valibot: '1.6.0',
};
const project = mkdtempSync(join(tmpdir(), 'tidelog-libraries-'));
const run = (commands: string): Promise<string> => runShell(commands, { cwd: project });
let cluster: TestCluster;

beforeAll(async () => {
  const tarballs = await packAll(join(project, 'release'), (name) => /client|kafkajs|testing/.test(name));
  const dependent = { name: 'dependent', version: '1.0.0', dependencies: { kafkajs: '2.2.3' } };
  mkdirSync(join(project, 'dependent'));
  writeFileSync(join(project, 'dependent/package.json'), JSON.stringify(dependent));
  writeFileSync(join(project, 'dependent/index.js'), "module.exports = require('kafkajs');");
  const dependencies = {
    ...libraries,
    '@tidelog/client': `file:${tarballs.get('@tidelog/client')}`,
    '@tidelog/testing': `file:${tarballs.get('@tidelog/testing')}`,
    kafkajs: `file:${tarballs.get('@tidelog/kafkajs')}`,
    dependent: 'file:dependent-1.0.0.tgz',
  };
  const [overrides] = codeBlocks('packages/kafkajs/README.md', 'Installation', 'json');
  writeFileSync(join(project, 'package.json'), `{ "dependencies": ${JSON.stringify(dependencies)}, ${overrides} }`);
  await run('npm pack ./dependent && npm install --ignore-scripts --no-audit --no-fund');
  cluster = await createCluster();
  return () => cluster.close();
});

afterAll(() => rmSync(project, { recursive: true, force: true }));

/** Runs a module that has a client of the cluster as `kafka`, and returns its output. */
function runModule(code: string): Promise<string> {
  const program = `
    import { Kafka, topic } from '@tidelog/client';
    const brokers = '${cluster.bootstrap}';
    await using kafka = new Kafka(brokers);
    ${code}`;
  writeFileSync(join(project, 'main.mjs'), program);
  return run(`"${process.execPath}" main.mjs`);
}

test.for([
  ['valibot', 'library.object({ amount: library.number() })'],
  ['arktype', "library.type({ amount: 'number' })"],
])('a schema of %s validates produced and consumed values', async ([name, schema]) => {
  const output = await runModule(`
    import * as library from '${name}';
    const orders = topic('${name}', { value: ${schema} });
    const producer = kafka.producer();
    await producer.send(orders, { value: { amount: 'two' } }).catch(() => console.log('rejected'));
    await producer.send('${name}', { value: '{}' });
    await producer.send(orders, { value: { amount: 2 } });
    const onInvalid = () => console.log('invalid');
    for await (const { value } of kafka.consumer({ topics: [orders], stopAtEnd: true, onInvalid }))
      console.log(value.amount);`);
  expect(output).toBe('rejected\ninvalid\n2\n');
});

test('RxJS reads a stream, which commits only the acknowledged messages', async () => {
  const output = await runModule(`
    import { firstValueFrom, from, tap, elementAt } from 'rxjs';
    await kafka.producer().send('rxjs', [{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
    const consumer = kafka.consumer({ group: 'rxjs', topics: ['rxjs'], closeTimeoutMs: 1000 });
    const acknowledgeFirst = tap(({ offset, ack }) => offset === 0 && ack());
    await firstValueFrom(from(consumer.stream()).pipe(acknowledgeFirst, elementAt(2)));
    await consumer.close();
    console.log(JSON.stringify(await kafka.admin.committedOffsets('rxjs')));`);
  expect(JSON.parse(output)).toEqual({ rxjs: { 0: 1 } });
});

test("pino receives the client's log", async () => {
  const output = await runModule(`
    ${codeBlocks(page, 'Logging', 'js')[0].replace('new Kafka', 'await using logged = new Kafka')}
    await logged.producer().send('pino', { value: 'a' });
    const fail = () => Promise.reject(new Error('no pizza'));
    await logged.consumer({ topics: ['pino'], stopAtEnd: true }).run(fail, { attempts: 2, onFailed() {} });`);
  expect(output).toMatch(/"level":40,.*"err":.*no pizza.*"msg":"message handler failed/);
});

test('the OpenTelemetry API propagates a trace to the handler', async () => {
  const output = await runModule(`
    import { NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
    ${codeBlocks(page, 'Tracing', 'js')[0]}
    new NodeTracerProvider().register();
    const handle = () => console.log(tracing.trace.getActiveSpan().spanContext().traceId);
    await tracing.trace.getTracer('shop').startActiveSpan('order', () => {
      handle();
      return traced.producer().send('traced', { value: 'a' });
    });
    await traced.consumer({ topics: ['traced'], stopAtEnd: true }).run(handle);`);
  expect(output).toMatch(/^(\w{32})\n\1\n$/);
});

test("the client ignores Sinon's fake timers", async () => {
  const output = await runModule(`
    import sinon from 'sinon';
    sinon.useFakeTimers({ now: 0, toNotFake: ['nextTick'] });
    await kafka.producer({ lingerMs: 10 }).send('sinon', { value: 'a' });
    for await (const { timestamp } of kafka.consumer({ group: 'sinon', topics: ['sinon'], stopAtEnd: true }))
      console.log(Date.now(), timestamp > 0);`);
  expect(output).toBe('0 true\n');
});

test('the quick start compiles with TypeScript 5.4', async () => {
  writeFileSync(join(project, 'quick-start.mts'), codeBlocks(page, 'Quick start', 'ts')[0]);
  expect(await run('npx tsc --noEmit --strict --target esnext --lib esnext --module nodenext quick-start.mts')).toBe(
    '',
  );
});

test('an override gives the drop-in to a package that depends on kafkajs', async () => {
  expect(await run(`node -p "require('dependent') === require('kafkajs')"`)).toBe('true\n');
});

test("the test kit uses the project's AWS SDK", requireTools('rclone'), async () => {
  await using store = await ObjectStore.start('rclone');
  const output = await runModule(`
    import { setTimeout } from 'node:timers/promises';
    import { createCluster } from '@tidelog/testing';
    await using cluster = await createCluster({
      settings: ${JSON.stringify(store.settings('kit'))},
      topics: { history: { config: { 'local.retention.ms': 1 }, records: [{ value: 'old' }] } },
    });
    await using client = new Kafka(cluster.bootstrap);
    while ((await client.admin.listOffsets({ history: 'earliest-local' })).history[0] === 0) {
      await cluster.clock.advance({ seconds: 1 });
      await setTimeout(200);
    }
    console.log((await cluster.records('history'))[0].value);`);
  expect(output).toBe('old\n');
});
