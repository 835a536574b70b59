/** Runs the applications in examples/. Those that need a large install are in examples.long.ts. */
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runExample, startExample } from '../support/run-example.ts';

test('producer-consumer', async () => {
  expect(await runExample('producer-consumer')).toBe(
    'cooking 2 x pizza for alice\ncooking 1 x salad for alice\ndead letter from bob: {"item":"soup","quantity":0}\n',
  );
});

test('exactly-once', async () => {
  expect((await runExample('exactly-once')).split('\n')).toEqual([
    'first run: simulated failure after payment-2',
    'payment-1: received 10',
    'payment-2: received 20',
    'payment-3: received 30',
    '',
  ]);
});

test('stateful-processing', async () => {
  expect((await runExample('stateful-processing')).split('\n')).toEqual([
    'pizza 2026-01-01T12:00: orders 2, cents 2700',
    'pizza 2026-01-01T12:01: orders 1, cents 900',
    'salad 2026-01-01T12:00: orders 1, cents 650',
    '',
  ]);
});

test('job-queue', async () => {
  expect((await runExample('job-queue')).trim().split('\n').sort()).toEqual([
    'canceled the reminder',
    'dead job for carol: invalid address',
    'sent to alice@example.com in attempt 1',
    'sent to bob@example.com in attempt 2',
    'welcome-alice is already in the queue',
  ]);
});

test('order-service', requireTools('postgres'), async () => {
  expect(await runExample('order-service', { NO_COLOR: '1' })).toContain('7 passed (7)');
});

test('the service guide quotes the code of order-service', () => {
  const read = (file: string) => readFileSync(join(repositoryRoot, file), 'utf8').replace(/^(?: +|export )/gm, '');
  const code = globSync('examples/order-service/*.ts', { cwd: repositoryRoot }).map(read).join('');
  const blocks = [...read('docs/develop/building-a-service.md').matchAll(/^```ts\n(.*?)^```/gms)];
  expect(blocks).not.toEqual([]);
  for (const [, block] of blocks) expect(code).toContain(block);
});

test('browser-push', async () => {
  const [port] = await freePorts(1);
  const example = startExample('browser-push', { PORT: String(port) });
  onTestFinished(() => void example.kill());
  await once(example.stdout, 'data');
  const idsAfter = async (headers: Record<string, string>): Promise<string> => {
    const events = await (await fetch(`http://127.0.0.1:${port}/events`, { headers })).text();
    return Array.from(events.matchAll(/^id: (\d+)$/gm), ([, id]) => id).join();
  };
  expect(await idsAfter({})).toBe('0,1,2,3,4');
  expect(await idsAfter({ 'last-event-id': '2' })).toBe('3,4,5,6,7');
});

test('application-tests', async () => {
  expect(await runExample('application-tests', { NO_COLOR: '1' })).toContain('2 passed (2)');
});

test('secured-cluster', async () => {
  const [port, controllerPort] = await freePorts(2);
  const environment = { PORT: String(port), CONTROLLER_PORT: String(controllerPort) };
  expect((await runExample('secured-cluster', environment)).split('\n')).toEqual([
    'shop writes to orders: allowed',
    'shop writes to salaries: TOPIC_AUTHORIZATION_FAILED',
    'a wrong password: SASL_AUTHENTICATION_FAILED',
    '',
  ]);
});
