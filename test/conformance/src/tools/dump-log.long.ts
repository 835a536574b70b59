/**
 * Runs `tidelog debug dump-log` on files written by Apache Kafka, covering every codec, an idempotent producer,
 * transactions and multiple segments. It must count all produced records, report no problems in valid files, and detect
 * corruption.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tidelogCommand, type NodeProcess } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { startKafka } from '../support/kafka-cluster.ts';
import { writeLines } from '../support/records.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

const count = 30_000;
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

interface Summary {
  readonly file: string;
  readonly records?: number;
  readonly batches?: number;
  readonly entries?: number;
  readonly problems: readonly string[];
}

describe('dump-log on files written by Apache Kafka', requireTools('kafka'), () => {
  let kafka: NodeProcess;
  let input: string;
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'tidelog-dump-'));
    input = join(directory, 'input');
    writeLines(input, count);
    kafka = (await startKafka(1, { 'log.segment.bytes': 1_048_576, 'log.index.interval.bytes': 1024 })).node(1);
    for (const codec of codecs) await consoleProduce(codec);
    await perfTransactions();
    await kafka.signal('SIGTERM');
  });

  afterAll(async () => {
    await kafka?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  const consoleProduce = async (codec: string): Promise<void> => {
    const properties = ['--command-property', `compression.type=${codec}`, '--command-property', 'linger.ms=20'];
    const args = ['--bootstrap-server', kafka.bootstrap, '--topic', `dump-${codec}`, ...properties];
    await runProgram({ ...java('org.apache.kafka.tools.ConsoleProducer', ...args), stdin: input });
  };

  const perfTransactions = async (): Promise<void> => {
    const size = ['--num-records', String(count), '--record-size', '100', '--throughput', '20000'];
    const transaction = ['--transactional-id', 'dump', '--transaction-duration-ms', '50'];
    const args = ['--topic', 'dump-transactions', ...size, ...transaction];
    const to = ['--bootstrap-server', kafka.bootstrap];
    await runProgram(java('org.apache.kafka.tools.ProducerPerformance', ...args, ...to));
  };

  const dump = async (...args: string[]): Promise<Record<string, unknown>[]> => {
    const text = await runProgram({ ...tidelogCommand('debug', 'dump-log', '--json', ...args), mayFail: true });
    return text
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  };

  const summaries = async (...args: string[]): Promise<Summary[]> =>
    (await dump(...args)).filter(({ type }) => type === 'summary') as unknown as Summary[];

  test.each(codecs)('reads all records with compression %s', async (codec) => {
    const path = join(kafka.dataDirectory, `dump-${codec}-0`);
    const found = await summaries('--deep-iteration', '--files', path);
    expect(found.flatMap(({ file, problems }) => problems.map((problem) => `${file}: ${problem}`))).toEqual([]);
    const logs = found.filter(({ file }) => file.endsWith('.log'));
    expect(logs.length).toBeGreaterThan(codec === 'none' ? 1 : 0);
    expect(logs.reduce((sum, { records = 0 }) => sum + records, 0)).toBe(count);
    expect(found.some(({ file, entries = 0 }) => file.endsWith('.index') && entries > 0)).toBe(true);
    expect(found.some(({ file, entries = 0 }) => file.endsWith('.timeindex') && entries > 0)).toBe(true);
  });

  test('reads transactional records, markers and producer snapshots', async () => {
    const path = join(kafka.dataDirectory, 'dump-transactions-0');
    const lines = await dump('--print-data-log', '--files', path);
    const of = (type: string): Record<string, unknown>[] => lines.filter((line) => line['type'] === type);
    expect(of('summary').flatMap(({ problems }) => problems)).toEqual([]);
    const markers = of('record').filter(({ control }) => control !== undefined);
    expect(of('record').length - markers.length).toBe(count);
    expect(markers.length).toBeGreaterThan(3);
    expect(new Set(markers.map(({ control }) => String(control).split(' ')[1]))).toEqual(new Set(['COMMIT']));
    expect(of('batch').every(({ isTransactional }) => isTransactional)).toBe(true);
    const snapshots = of('summary').filter(({ file }) => String(file).endsWith('.snapshot'));
    expect(snapshots.at(-1)).toMatchObject({ entries: 1 });
  });

  test('reads the __transaction_state topic', async () => {
    const names = readdirSync(kafka.dataDirectory).filter((name) => name.startsWith('__transaction_state-'));
    const found = await summaries('--deep-iteration', '--files', names.map((n) => join(kafka.dataDirectory, n)).join());
    expect(found.flatMap(({ problems }) => problems)).toEqual([]);
    expect(found.reduce((sum, { records = 0 }) => sum + records, 0)).toBeGreaterThan(0);
  });

  test('detects a corrupt byte and a truncated batch', async () => {
    const path = join(kafka.dataDirectory, 'dump-lz4-0', '00000000000000000000.log');
    const bytes = readFileSync(path);
    const corrupted = join(directory, '00000000000000000000.log');
    // This byte is inside the first batch even if that batch holds only one record.
    const position = 65;
    bytes[position] = (bytes[position] ?? 0) ^ 1;
    writeFileSync(corrupted, bytes);
    expect((await summaries('--deep-iteration', '--files', corrupted))[0]?.problems).toEqual([
      'checksum mismatch in the batch with offset 0 at byte 0',
    ]);
    bytes[position] = (bytes[position] ?? 0) ^ 1;
    writeFileSync(corrupted, bytes.subarray(0, -1));
    expect((await summaries('--files', corrupted))[0]?.problems[0]).toMatch(/not a complete batch/);
  });
});
