/** `tidelog mirror verify`: compares the records, topic settings and group offsets of the two clusters. */
import { counted, mapConcurrently, must, sleep, sumOf, type Millis } from '@tidelog/base';
import type { Record } from '@tidelog/protocol';
import { describeSettings, listOffsets } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { findingsOf, reasons, remedies, type Findings, type Problem } from './core/problems.ts';
import { RecordComparison } from './core/record-comparison.ts';
import { inspect, type Inspection } from './inspection.ts';
import type { MirrorOptions } from './options.ts';
import { PartitionReader } from './partition-reader.ts';
import { verifyMetadata } from './verify-metadata.ts';

export interface Verification extends Findings {
  /** The count of records that are equal on both sides. */
  readonly records: number;
}

/** A running mirror that copies nothing for this long counts as stalled. */
const stallMs: Millis = 15_000;
const pollMs: Millis = 1000;
const concurrentPartitions = 8;
const recordsPerReport = 10_000;

/**
 * Checks that the target has each record that the source had committed at the start. It waits for a running mirror
 * to copy them, and reports one difference in each partition.
 */
export async function verifyMirror(options: MirrorOptions): Promise<Verification> {
  const inspection = await awaitRecords(options);
  const metadata = await verifyMetadata(options, inspection);
  const problems = [...inspection.problems, ...metadata.problems];
  const warnings = [...inspection.warnings, ...metadata.warnings];

  const topics = new Set(inspection.partitions.map(({ target }) => target.topic));
  const targetSettingsOf = await describeSettings(options.target, [...topics]);
  const progress = new Progress(options, inspection.partitions.length);
  await mapConcurrently(inspection.partitions, concurrentPartitions, async (partition) => {
    const { topic } = partition.source;
    const comparison = new RecordComparison(partition, inspection.settingsOf(topic), targetSettingsOf(topic));
    await readInStep(options, partition, comparison, progress);
    const { difference, hasDiverged, hasExpired } = comparison;
    if (difference !== undefined) {
      const reason = hasDiverged ? partition.diverged(difference) : `${difference}. ${remedies.pastCompaction}`;
      problems.push(partition.problemOf(reason));
    }
    if (hasExpired) warnings.push(partition.problemOf(reasons.expired));
    progress.onPartition();
  });
  return { records: progress.records, ...findingsOf(problems, warnings) };
}

/** Returns an inspection once the mirror has reached the source's current ends, or has stopped or stalled. */
async function awaitRecords(options: MirrorOptions): Promise<Inspection> {
  const { world } = options.source.cluster;
  let inspection = await inspect(options);
  const failures: Problem[] = [];
  const sources = inspection.partitions.map(({ source }) => source);
  const goalOf = await listOffsets(options.source, sources, 'stable', failures);
  const lagOf = (partition: MirroredPartition): number => partition.lagBehind(goalOf(partition.source));

  let lowestLag = Infinity;
  let progressedAt: Millis = 0;
  for (;;) {
    const lagging = inspection.partitions.filter(
      (partition) => partition.problem === undefined && lagOf(partition) > 0,
    );
    const lag = sumOf(lagging, lagOf);
    const now = world.clock.monotonic();
    if (lag < lowestLag) {
      lowestLag = lag;
      progressedAt = now;
    }
    const isProgressing = inspection.state === 'running' && now - progressedAt < stallMs;
    if (lag === 0 || !isProgressing) {
      const reason = 'the last records are missing. Check "tidelog mirror status"';
      const missing = lagging.map((partition) => partition.problemOf(reason));
      return { ...inspection, problems: [...failures, ...inspection.problems, ...missing] };
    }
    options.onProgress?.(`Waiting for the mirror: lag ${lag}`);
    await sleep(world, pollMs);
    inspection = await inspect(options);
  }
}

/** Passes the copied records of both sides to the comparison, in the order of their target offsets. */
async function readInStep(
  options: MirrorOptions,
  partition: MirroredPartition,
  comparison: RecordComparison,
  progress: Progress,
): Promise<void> {
  const { clock } = options.source.cluster.world;
  const source = new PartitionReader(options.source.cluster, partition.source, 'source');
  const target = new PartitionReader(options.target.cluster, partition.target, 'target');
  const sourceEnd = partition.position;
  const targetEnd = partition.checkpoint.copied;

  let [original, copy] = await Promise.all([source.next(), target.next()]);
  while (!comparison.hasFailed) {
    const expected = original && original.offset < sourceEnd ? partition.translate(original.offset) : Infinity;
    const found = copy && copy.offset < targetEnd ? copy.offset : Infinity;
    if (expected === Infinity && found === Infinity) break;

    if (expected < found) {
      comparison.onOnlyOnSource(must(original), target.logStartOffset, clock.wall());
    } else if (found < expected) {
      comparison.onOnlyOnTarget(must(copy), source.logStartOffset);
    } else {
      comparison.onPair(must(original), must(copy));
      if (!comparison.hasFailed) progress.onRecord();
    }
    if (expected <= found) original = source.poll() ?? (await source.next());
    if (found <= expected) copy = target.poll() ?? (await target.next());
  }
  await readLaterRecords(source, original, comparison);
  await readLaterRecords(target, copy, comparison);
  comparison.onTargetSize(target.bytesRead);
}

/** A record that was written during the verification can be the reason why an earlier one is gone. */
async function readLaterRecords(reader: PartitionReader, first: Record | undefined, comparison: RecordComparison) {
  let record = first;
  while (record !== undefined && comparison.needsLaterRecords) {
    comparison.onLaterRecord(record);
    record = await reader.next();
  }
}

class Progress {
  readonly #onProgress: MirrorOptions['onProgress'];
  readonly #total: string;
  #partitions = 0;
  #records = 0;

  constructor({ onProgress }: MirrorOptions, partitionCount: number) {
    this.#onProgress = onProgress;
    this.#total = counted(partitionCount, 'partition');
  }

  get records(): number {
    return this.#records;
  }

  onRecord(): void {
    this.#records++;
    if (this.#records % recordsPerReport === 0) this.#report();
  }

  onPartition(): void {
    this.#partitions++;
    this.#report();
  }

  #report(): void {
    this.#onProgress?.(`Verified ${this.#partitions} of ${this.#total}, ${this.#records} records`);
  }
}
