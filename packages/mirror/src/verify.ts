/** Compares every record of the source with the record at its translated offset on the target. */
import { counted, mapConcurrently, sleep, sumOf, type Millis } from '@tidelog/core';
import type { Record } from '@tidelog/protocol';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, type Problem } from './core/problems.ts';
import type { Settings } from './core/topic-plan.ts';
import type { MirrorOptions } from './options.ts';
import { PartitionReader } from './partition-reader.ts';
import { inspect, listOffsets, type Inspection } from './status.ts';

/** A running mirror that copies nothing for this long counts as stalled. */
const stallMs: Millis = 15_000;

/**
 * Checks that the target has each record that the source had committed at the start. It waits for a running mirror
 * to copy them. Returns the count of equal records, and the first difference in each partition.
 */
export async function verifyMirror(
  options: MirrorOptions,
): Promise<{ records: number; problems: string[]; warnings: string[] }> {
  const { partitions, settingsOf, problems, warnings } = await awaitCopy(options);
  let [records, done] = [0, 0];
  const report = () =>
    options.onProgress?.(`Verified ${done} of ${counted(partitions.length, 'partition')}, ${records} records`);
  await mapConcurrently(partitions, 8, async (partition) => {
    const comparison = new Comparison(options, partition, settingsOf(partition.source.topic));
    const difference = await comparison.run(() => ++records % 10_000 === 0 && report());
    if (difference !== undefined) problems.push(partition.problemOf(partition.diverged(difference)));
    if (comparison.hasExpired)
      warnings.push(partition.problemOf('the target has deleted old records that the source still has'));
    done++;
    report();
  });
  return { records, problems: describeProblems(problems), warnings: describeProblems(warnings) };
}

async function awaitCopy(options: MirrorOptions): Promise<Inspection> {
  const { world } = options.source.cluster;
  let inspection = await inspect(options);
  const failures: Problem[] = [];
  const endOf = await listOffsets(
    options.source,
    inspection.partitions.map(({ source }) => source),
    'stable',
    failures,
  );
  const lagOf = (one: MirroredPartition): number => Math.max(0, (endOf(one.source) ?? 0) - one.position);
  for (let lowest = Infinity, progressAt = 0; ; inspection = await inspect(options)) {
    const behind = inspection.partitions.filter((one) => one.problem === undefined && lagOf(one) > 0);
    const [lag, now] = [sumOf(behind, lagOf), world.clock.monotonic()];
    if (lag < lowest) [lowest, progressAt] = [lag, now];
    if (lag === 0 || inspection.state !== 'running' || now - progressAt >= stallMs) {
      const missing = behind.map((one) => one.problemOf('the last records are missing. Check "tidelog mirror status"'));
      return { ...inspection, problems: [...failures, ...inspection.problems, ...missing] };
    }
    options.onProgress?.(`Waiting for the mirror: lag ${lag}`);
    await sleep(world, 1000);
  }
}

/** Reads both sides of a partition in step. Each side applies retention and compaction at its own pace. */
class Comparison {
  readonly #partition: MirroredPartition;
  readonly #source: PartitionReader;
  readonly #target: PartitionReader;
  readonly #policy: string;
  readonly #mayExpire: (timestamp: number) => boolean;
  /** By key, the records that only one side has. Compaction explains them if a later record has the same key. */
  readonly #unexplained = new Map<string, string>();
  hasExpired = false;

  constructor({ source, target }: MirrorOptions, partition: MirroredPartition, settings: Settings) {
    this.#partition = partition;
    this.#source = new PartitionReader(source.cluster, partition.source, 'source');
    this.#target = new PartitionReader(target.cluster, partition.target, 'target');
    this.#policy = settings['cleanup.policy']?.value ?? 'delete';
    const [bytes, ms] = [Number(settings['retention.bytes']?.value), Number(settings['retention.ms']?.value)];
    this.#mayExpire = (timestamp) => bytes >= 0 || (ms >= 0 && timestamp + ms < source.cluster.world.clock.wall());
  }

  /** Returns the first difference. */
  async run(onEqual: () => void): Promise<string | undefined> {
    const [source, target, partition] = [this.#source, this.#target, this.#partition];
    const { copied } = partition.checkpoint;
    let [original, copy] = await Promise.all([source.next(), target.next()]);
    for (;;) {
      const [expected, found] = [original ? partition.translate(original.offset) : copied, copy?.offset ?? copied];
      const isDone = (original === undefined || original.offset >= partition.position) && found >= copied;
      if (isDone) break;
      const left = expected <= found ? original : undefined;
      const right = found <= expected && found < copied ? copy : undefined;
      if (left && right && !isEqual(left, right))
        return `the record at source offset ${left.offset} differs from that at target offset ${right.offset}`;
      if (this.#unexplained.size > 0) this.#unexplained.delete(keyOf(left ?? right));
      if (left && right) onEqual();
      else if (left) this.#onMissing(left, expected);
      else if (right) this.#onExtra(right);
      if (this.#unexplained.size > 0 && !this.#policy.includes('compact')) return this.#firstDifference;
      if (left) original = source.poll() ?? (await source.next());
      if (right) copy = target.poll() ?? (await target.next());
    }
    for (; original && this.#unexplained.size > 0; original = await source.next())
      this.#unexplained.delete(keyOf(original));
    for (; copy && this.#unexplained.size > 0; copy = await target.next()) this.#unexplained.delete(keyOf(copy));
    return this.#firstDifference;
  }

  get #firstDifference(): string | undefined {
    return this.#unexplained.values().next().value;
  }

  #onMissing(record: Record, expected: number): void {
    // A pruned map translates old offsets to its first number, which is below the target's log start offset.
    const isDeleted = this.#policy.includes('delete') && expected < this.#target.logStartOffset;
    // On the way back, the target may have deleted its own records after they were copied.
    const { generation, start } = this.#partition.checkpoint;
    if (isDeleted && ((generation % 2 === 1 && expected < start) || this.#mayExpire(record.timestamp)))
      this.hasExpired = true;
    else this.#add(record, `the record at source offset ${record.offset} is missing on the target`);
  }

  #onExtra(record: Record): void {
    const isDeleted =
      this.#policy.includes('delete') && record.offset < this.#partition.translate(this.#source.logStartOffset);
    if (!isDeleted) this.#add(record, `the record at target offset ${record.offset} is not on the source`);
  }

  #add(record: Record, difference: string): void {
    if (record.value !== null || !this.#policy.includes('compact')) this.#unexplained.set(keyOf(record), difference);
  }
}

function keyOf(record: Record | undefined): string {
  return record?.key?.toString('latin1') ?? '';
}

function isEqual(a: Record, b: Record): boolean {
  const same = (x: Buffer | null, y: Buffer | null = null): boolean => x === y || (y !== null && x?.equals(y) === true);
  const [headers, others] = [a.headers, b.headers];
  const hasHeaders = headers.every(
    ({ key, value }, at) => same(key, others[at]?.key) && same(value, others[at]?.value),
  );
  const hasContent = a.timestamp === b.timestamp && same(a.key, b.key) && same(a.value, b.value);
  return hasContent && hasHeaders && headers.length === others.length;
}
