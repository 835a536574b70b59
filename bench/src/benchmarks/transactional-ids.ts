/**
 * Measures a transaction coordinator with 100,000 transactional IDs: its memory growth, and the time from spawning the
 * broker after a clean shutdown until it has loaded them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { connectTo, firstAcknowledgedRecord } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { DescribeTransactions, ErrorCode, errorName, InitProducerId } from '@tidelog/protocol';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { coordinatorLoadMs } from '../support/coordinator-load-time.ts';
import { residentBytes } from '../support/process-stats.ts';
import { atMost, resultOf } from '../support/result.ts';
import { runConcurrently } from '../support/run-concurrently.ts';

const count = 100_000;
const idOf = (i: number): string => `application-${String(i).padStart(6, '0')}`;

export const transactionalIds: Benchmark = {
  name: 'transactional-ids',
  description: 'memory and load time of a transaction coordinator with 100,000 transactional IDs',
  async run({ rounds, note }) {
    await using broker = await prepareBroker(tidelog);
    broker.spawn();
    const connection = connectTo(broker.port);
    await firstAcknowledgedRecord(connection, 'warm');
    await firstTransaction(broker.port);
    const before = residentBytes(broker.pid);
    await runConcurrently({ count, concurrency: 200 }, (i) => initialize(connection, idOf(i)));
    connection.close();
    await sleep(5000);
    const grown = (residentBytes(broker.pid) - before) / (1 << 20);
    note(`resident memory grew by ${Math.round(grown)} MiB`);
    const took: number[] = [];
    for (let round = 0; round < rounds; round++) {
      await broker.signal('SIGTERM');
      took.push(await coordinatorLoadMs(broker, isServed));
      note(`served after ${Math.round(took.at(-1) ?? 0)} ms`);
    }
    const part = 'transactional-ids';
    return [
      resultOf({ part, name: '100,000 IDs: memory growth', unit: 'MiB', values: [grown], goals: atMost(300) }),
      resultOf({ part, name: '100,000 IDs: spawn to loaded', unit: 'ms', values: took, goals: atMost(5000) }),
    ];
  },
};

/** Runs one transaction, which creates `__transaction_state`. */
async function firstTransaction(port: number): Promise<void> {
  await using kafka = new Kafka(`127.0.0.1:${port}`);
  await kafka
    .producer({ transactionalId: 'warm' })
    .transaction((transaction) => transaction.send('warm', { value: null }));
}

async function initialize(connection: Connection, transactionalId: string): Promise<void> {
  const { errorCode } = await connection.send(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
  if (errorCode !== ErrorCode.NONE) throw new Error(`${transactionalId}: ${errorName(errorCode)}`);
}

/**
 * Returns true once the broker can describe a sample of the transactional IDs. The sample is large enough to cover
 * every `__transaction_state` partition.
 */
async function isServed(connection: Connection): Promise<boolean> {
  const transactionalIds = Array.from({ length: 500 }, (_, i) => idOf((i * count) / 500));
  const response = await connection.send(DescribeTransactions, { transactionalIds }).catch(() => undefined);
  if (response === undefined) return false;
  const codes = response.transactionStates.map(({ errorCode }) => errorCode);
  if (codes.some((code) => code === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND))
    throw new Error('transactional IDs were lost');
  return codes.every((code) => code === ErrorCode.NONE);
}
