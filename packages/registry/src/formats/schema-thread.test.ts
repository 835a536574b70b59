import { silentLogger } from '@tidelog/base';
import { WorkerError } from '@tidelog/base/worker';
import { expect, test } from 'vitest';
import { inlineWorker, record, startRegistry, tenant } from '../testing/test-registry.ts';
import { createSchemaWorker, type SchemaWorker } from './schema-thread.ts';

/** Returns a worker that calls `before` with the name and the JSON arguments of each job. */
function intercept(before: (name: string, args: string) => unknown, worker = inlineWorker): SchemaWorker {
  return {
    call: async (name, ...args) => {
      await before(name, JSON.stringify(args));
      return worker.call(name, ...args) as never;
    },
    stop: () => worker.stop(),
    close: () => worker.close(),
  };
}

test('a job that exceeds a limit fails only its own request', async () => {
  const worker = intercept((_, args) => args.includes('Bomb') && Promise.reject(new WorkerError('out of memory')));
  const { call } = startRegistry({ worker });
  const responses = ['A', 'Bomb', 'B'].map((name) => call(`POST /subjects/${name}/versions`, record(name)));
  expect(await Promise.all(responses)).toMatchObject([
    { id: 1 },
    { error_code: 42201, message: 'the schema is too complex: out of memory' },
    { id: 2 },
  ]);
});

test('a worker that cannot start gives 503', async () => {
  const { call } = startRegistry({ worker: intercept(() => Promise.reject(new WorkerError('crashed'))) });
  expect(await call('POST /subjects/s/versions', record('R'))).toMatchObject({ error_code: 50301 });
});

test("a principal's backlog is bounded and does not delay other principals", async () => {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const order: string[] = [];
  const worker = intercept((name, args) =>
    name === 'load' ? released : order.push(args.includes('Alice') ? 'a' : 'e'),
  );
  const { call } = startRegistry({ worker });
  const check = (name: string, padding: number): Promise<unknown> =>
    call('POST /compatibility/subjects/s/versions', JSON.stringify(record(name)).padEnd(padding), tenant(name, 's'));
  const backlog = Array.from({ length: 8 }, () => check('Eve', 2 ** 21));
  expect(await check('Eve', 0)).toMatchObject({ error_code: 429 });
  const other = check('Alice', 0);
  await new Promise((resolve) => setImmediate(resolve));
  release();
  await Promise.all([...backlog, other]);
  expect(order.join('')).toBe('eaeeeeeee');
});

test('the worker stops when it is idle, and starts again on the next use', async () => {
  const real = intercept(() => undefined, createSchemaWorker(silentLogger));
  const stops: Promise<void>[] = [];
  const stop = (): Promise<void> => stops[stops.push(real.stop()) - 1] as Promise<void>;
  const { call, world } = startRegistry({ worker: { ...real, stop } });
  await call('POST /subjects/a/versions', record('A'));
  expect(stops).toHaveLength(0);
  world.advance(60_000);
  expect(await Promise.all(stops)).toHaveLength(1);
  expect(await call('POST /subjects/b/versions', record('B'))).toMatchObject({ id: 2 });
});
