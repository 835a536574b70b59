/**
 * Makes each public call of the producer, consumer, queue and admin client from many callers at once: on a resource
 * that does not exist yet, and while the only broker is killed and restarted. Each call must get its own correct result
 * or a documented error, and the client must release its memory afterward.
 */
import { setImmediate } from 'node:timers/promises';
import { silentLogger } from '@tidelog/base';
import { Kafka, KafkaError } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { retainedMebibytes } from '../support/retained-memory.ts';
import { startCluster } from '../support/start-cluster.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';
import { adminCalls } from './admin-calls.ts';
import { queueCalls } from './queue-calls.ts';
import { consumerCalls, producerCalls } from './record-calls.ts';
import { range, type Calls, type Row } from './scenario.ts';

/** 50,000 calls exceed this if each leaves 170 bytes behind. */
const maxGrowthMebibytes = 8;
/** The broker is killed when this part of the calls has ended. */
const killAfterFraction = 0.1;

const tables = { producer: producerCalls, consumer: consumerCalls, queue: queueCalls, admin: adminCalls };
type Rows = [method: string, row: Row][];

let cluster: ProcessCluster;
let resources = 0;

beforeAll(async () => {
  const settings = {
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'share.coordinator.state.topic.replication.factor': 1,
    'share.coordinator.state.topic.min.isr': 1,
  };
  cluster = await startCluster({ brokers: 1, settings });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function restartBroker(): Promise<void> {
  const node = cluster.node(1);
  await node.signal('SIGKILL');
  node.spawn();
  await node.ready();
}

/** Returns each unexpected error with its number of calls. */
async function callAtOnce(calls: Calls, callers: number, onEnded: () => void): Promise<Record<string, number>> {
  const unexpected: Record<string, number> = {};
  const callOnce = async (index: number): Promise<void> => {
    try {
      await calls.call(index);
    } catch (error) {
      if (error instanceof KafkaError && calls.errors?.includes(error.code) === true) return;
      const text = String(error).replaceAll(/\d+/g, 'N');
      unexpected[text] = (unexpected[text] ?? 0) + 1;
    } finally {
      onEnded();
    }
  };
  await Promise.all(range(callers).map(callOnce));
  return unexpected;
}

async function run(kafka: Kafka, rows: Rows, exists: boolean): Promise<void> {
  const options = { signal: new AbortController().signal };
  const prepared = await Promise.all(
    rows.map(async ([method, { callers, prepare }]) => {
      return {
        method,
        callers,
        calls: await prepare({ kafka, name: `resource-${++resources}`, callers, exists, options }),
      };
    }),
  );
  const killed = Promise.withResolvers<void>();
  let untilKill = killAfterFraction * prepared.reduce((sum, { callers }) => sum + callers, 0);
  const onEnded = (): void => {
    if (--untilKill <= 0) killed.resolve();
  };
  const finished = prepared.map(async ({ method, callers, calls }) => {
    expect.soft(await callAtOnce(calls, callers, onEnded), method).toEqual({});
  });
  await Promise.all([...finished, exists ? killed.promise.then(restartBroker) : undefined]);
  for (const { method, calls } of prepared)
    await expect.soft(Promise.resolve(calls.verify?.()), method).resolves.toBeUndefined();
}

describe.each(Object.entries(tables))('%s', (_, table) => {
  const rows: Rows = Object.entries(table);
  // The occasional calls of a class share a restart.
  const groups = Map.groupBy(rows, ([method, { callers }]) => (callers > 200 ? method : 'the occasional calls'));
  describe.each([...groups])('%s', (_name, group) => {
    test.for([
      { setting: 'on a missing resource', exists: false },
      { setting: 'through a restart', exists: true },
    ])('$setting', async ({ exists }) => {
      await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger, timeoutMs: waitTimeoutMs });
      const before = retainedMebibytes();
      await run(kafka, group, exists);
      await setImmediate();
      await expect
        .poll(() => retainedMebibytes() - before, { timeout: 30_000, interval: 1000 })
        .toBeLessThan(maxGrowthMebibytes);
    });
  });
});
