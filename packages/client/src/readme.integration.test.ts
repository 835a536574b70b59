/** Runs the README's examples, concatenated into one program, against a test cluster. */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { createCluster } from '@tidelog/testing';
import prometheus from 'prom-client';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as client from './public.ts';

const modules = {
  '@tidelog/client': client,
  'prom-client': prometheus,
};
const readme = readFileSync(join(import.meta.dirname, '../README.md'), 'utf8');

/** Runs code blocks as one program against `bootstrap`, with their imports resolved from `modules`. */
async function runExamples(blocks: Iterable<RegExpExecArray>, bootstrap: string): Promise<void> {
  const source = Array.from(blocks, ([, code]) => code).join('\n');
  const code = stripTypeScriptTypes(source)
    .replace(/^import (.*?) from ('.*?');/gm, 'const $1 = modules[$2];')
    .replaceAll("'localhost:9092'", `'${bootstrap}'`);
  const AsyncFunction = (async () => undefined).constructor as new (
    ...texts: string[]
  ) => (...values: unknown[]) => Promise<void>;
  await new AsyncFunction('modules', 'lines', code)(modules, ['one', 'two']);
}

test("the producer and consumer in the project's README run as printed", async () => {
  await using cluster = await createCluster();
  const projectReadme = readFileSync(join(import.meta.dirname, '../../../README.md'), 'utf8');
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const example = projectReadme.slice(projectReadme.indexOf('\n## Example\n'));
  await runExamples(example.matchAll(/^```js\n(.*?)^```/gms), cluster.bootstrap);
  expect(log.mock.calls).toEqual([['order-1: 2 x pizza']]);
});

test('the examples in the client README run as printed', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  onTestFinished(() => prometheus.register.clear());
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const debug = vi.spyOn(console, 'debug').mockImplementation(() => undefined);
  await runExamples(readme.matchAll(/^```ts\n(.*?)^```/gms), cluster.bootstrap);
  const printed = log.mock.calls.map(([line]) => String(line));
  const measured = debug.mock.calls.map(([line]) => String(line));
  vi.restoreAllMocks();
  expect(printed).toEqual(['written to partition 0 at offset 0', 'o-1 ordered 2 pizza']);
  expect(measured).toEqual([expect.stringContaining('{client_id="tidelog-client",topic="measured"} 1')]);
  await using kafka = new client.Kafka(cluster.bootstrap);
  const bills: string[] = [];
  for await (const { value } of kafka.consumer({ topics: ['bills'], stopAtEnd: true })) bills.push(String(value));
  expect(bills).toEqual(['2 x pizza']);
  const receipts: string[] = [];
  for await (const { value } of kafka.consumer({ topics: ['receipts'], stopAtEnd: true })) receipts.push(String(value));
  expect(receipts).toEqual(['2 paid']);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 0 } });
});
