/**
 * Measures appends to a single log, without a network or broker. Runs of the log alternate with runs of a baseline,
 * which only verifies the CRC and writes the same bytes to a file. Both append ten batches per event loop iteration, as
 * they would for a busy connection.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chunks, crc32c, createNodeWorld, silentLogger, zeroUuid, type DiskFile } from '@tidelog/core';
import { defaultLogConfig, LogStore, type PartitionLog } from '@tidelog/log';
import { buildBatch } from '@tidelog/protocol';
import type { Benchmark } from '../support/benchmark.ts';
import { resultOf, type BenchmarkResult } from '../support/result.ts';

const shapes = [
  { name: '100 B records, 16 KiB batches', recordBytes: 100, batchBytes: 16 << 10 },
  { name: '1 KiB records, 16 KiB batches', recordBytes: 1024, batchBytes: 16 << 10 },
  { name: '100 B records, 1 MiB batches', recordBytes: 100, batchBytes: (1 << 20) - 1024 },
  { name: '1 KiB records, 1 MiB batches', recordBytes: 1024, batchBytes: (1 << 20) - 1024 },
] as const;
const bytesPerRound = 256 << 20;
const batchesPerIteration = 10;
const world = createNodeWorld();

export const append: Benchmark = {
  name: 'append',
  description: 'log append throughput, compared with a bare CRC check and file write',
  async run({ rounds }) {
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-bench-append-'));
    const config = { ...defaultLogConfig, maxMessageBytes: 2 << 20 };
    const logDirs = [{ path: directory, directoryId: zeroUuid }];
    const store = await LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
    const log = store.create({ topic: 'bench', topicId: zeroUuid, partition: 0, config });
    const file = world.disk.open(`${directory}/limit`, 'write');
    try {
      const results: BenchmarkResult[] = [];
      for (const shape of shapes) results.push(await measure({ log, file }, shape, rounds));
      return results;
    } finally {
      file.close();
      await store.close({ brokerEpoch: -1 });
      rmSync(directory, { recursive: true, force: true });
    }
  },
};

interface Subject {
  readonly log: PartitionLog;
  readonly file: DiskFile;
}

async function measure(
  { log, file }: Subject,
  shape: (typeof shapes)[number],
  rounds: number,
): Promise<BenchmarkResult> {
  const batch = batchOf(shape);
  const iterations = Math.max(1, Math.floor(bytesPerRound / batch.length / batchesPerIteration));
  const values: number[] = [];
  const baselines: number[] = [];
  // Round -1 is a warm-up and is not recorded.
  for (let round = -1; round < rounds; round++) {
    const baseline = await throughBaseline(file, batch, iterations);
    const own = await throughLog(log, batch, iterations);
    file.truncate(0);
    await log.truncateFullyAndStartAt(log.logEndOffset);
    if (round < 0) continue;
    values.push(own);
    baselines.push(baseline);
  }
  const against = { name: 'CRC and write', values: baselines };
  return resultOf({ part: 'append', name: shape.name, unit: 'MiB/s', values, against });
}

function batchOf({ recordBytes, batchBytes }: (typeof shapes)[number]): Buffer {
  const value = Buffer.alloc(recordBytes - 10, 'x');
  const timestamp = world.clock.wall();
  const count = Math.floor(batchBytes / recordBytes);
  return buildBatch({ records: Array.from({ length: count }, () => ({ key: null, value, timestamp })) });
}

/** Returns the append throughput of the log, in MiB/s. */
async function throughLog(log: PartitionLog, batch: Buffer, iterations: number): Promise<number> {
  const copies = copiesOf(batch, iterations);
  const from = performance.now();
  for (const batches of copies) {
    for (const copy of batches) {
      const context = { origin: 'client', leaderEpoch: 0, wallNow: world.clock.wall() } as const;
      const outcome = log.append(Chunks.of(copy), context);
      if (outcome.kind !== 'accepted') throw new Error(outcome.kind === 'rejected' ? outcome.detail : outcome.kind);
    }
    do await endOfTurn();
    while (log.nextOffset > log.logEndOffset);
  }
  return rateSince(from, iterations * batchesPerIteration * batch.length);
}

/** Returns the throughput in MiB/s of only verifying the CRC and writing to a file. */
async function throughBaseline(file: DiskFile, batch: Buffer, iterations: number): Promise<number> {
  const copies = copiesOf(batch, iterations);
  const from = performance.now();
  let position = 0;
  for (const batches of copies) {
    for (const copy of batches) {
      if (crc32c(copy.subarray(21)) !== copy.readUInt32BE(17)) throw new Error('CRC mismatch');
    }
    file.write(batches, position);
    position += batchesPerIteration * batch.length;
    await endOfTurn();
  }
  return rateSince(from, position);
}

/** The log modifies a batch in place, so each append needs its own copy, as it would get from a request. */
function copiesOf(batch: Buffer, iterations: number): Buffer[][] {
  return Array.from({ length: iterations }, () =>
    Array.from({ length: batchesPerIteration }, () => Buffer.from(batch)),
  );
}

const endOfTurn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

function rateSince(from: number, bytes: number): number {
  return bytes / (1 << 20) / ((performance.now() - from) / 1000);
}
