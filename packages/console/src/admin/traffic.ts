/**
 * Estimates produce and consume throughput by sampling end offsets, log sizes and committed offsets every few seconds.
 * It also samples the throughput of job queues.
 * While the console is not in use, samples are taken less often, so that the charts have a history when it is opened.
 */
import { partitionName, type Cluster, type Kafka } from '@tidelog/client';
import { getOrCreate, PeriodicTask, type NextRun, type TopicPartition } from '@tidelog/base';
import {
  allVisible,
  partitionsOfTopic,
  readGroups,
  readLogDirs,
  readOffsets,
  readQueues,
  type Visibility,
} from '@tidelog/operations';
import type { GroupHistory, QueueHistory, QueueStatus, TrafficView } from '@tidelog/operations/views';
import { GroupSamples } from './core/group-samples.ts';

const defaultIntervalMs = 5000;
const maxSamples = 180;
/** The period that the charts cover. */
const historyMs = 900_000;
/**
 * After a sample, wait at least this many times as long as the sample took. This limits the load on clusters with many
 * partitions.
 */
const pauseFactor = 20;
/**
 * The maximum pause between samples. Without it, one sample that was slow because a broker was briefly unavailable
 * would cause a very long pause.
 */
const maxPauseMs = 15_000;
/** The same two limits for a console that is not in use. */
const idlePauseFactor = 100;
const maxIdlePauseMs = 120_000;
/** A chart needs two rates, so the first samples after the start are taken at the short interval. */
const firstSamples = 3;
/** The number of samples returned for each topic. */
const samplesPerTopic = 60;
const listTimeoutMs = 5000;

interface Sample {
  readonly time: number;
  /** The end offset of each partition, by partition name. */
  readonly ends: ReadonlyMap<string, number>;
  readonly sizes: ReadonlyMap<string, number>;
}

/** Throughput per second. */
interface Rate {
  records: number;
  bytes: number;
  recordsRead: number;
  bytesRead: number;
}

const noRate: Readonly<Rate> = { records: 0, bytes: 0, recordsRead: 0, bytesRead: 0 };
/**
 * The consume rate is averaged over up to this many samples within this period, because consumers commit only every
 * five seconds by default.
 */
const smoothingSamples = 3;
const smoothingMs = 14_000;

type JobRate = Pick<QueueStatus, 'completedPerMinute' | 'failedPerMinute'>;

/** The rates of the queues that ran jobs, and `unknown` for those without a status. Idle queues are omitted. */
type JobRates = ReadonlyMap<string, JobRate | 'unknown'>;

const noJobs: JobRate = { completedPerMinute: 0, failedPerMinute: 0 };

interface Rates {
  readonly time: number;
  /** The rates of the topics that were produced to or consumed from. */
  readonly topics: ReadonlyMap<string, Rate>;
  /** Undefined if the queues could not be listed. */
  readonly queues: JobRates | undefined;
}

export class Traffic {
  readonly #kafka: Kafka;
  readonly #cluster: Cluster;
  readonly #groups = new GroupSamples(maxSamples, historyMs);
  readonly #intervalMs: number;
  #before: Sample | undefined;
  #rates: Rates[] = [];
  #lastRequestAt = -Infinity;
  #idleIntervalMs = 0;
  #sampleCount = 0;
  #sampledAt = -Infinity;
  /** True if the next sample waits for the idle interval. */
  #isIdle = false;
  readonly #task: PeriodicTask;

  constructor(kafka: Kafka, intervalMs = defaultIntervalMs) {
    this.#kafka = kafka;
    this.#cluster = kafka.cluster;
    this.#intervalMs = intervalMs;
    this.#task = new PeriodicTask(kafka.cluster.world, { intervalMs, run: () => this.#sampleAndPlanNext() });
  }

  /** Starts sampling at this interval whenever the console is not in use. An interval of 0 has no effect. */
  sampleWhileIdle(intervalMs: number): void {
    this.#idleIntervalMs = intervalMs;
    if (intervalMs > 0) this.#task.startIfIdle(0);
  }

  groupHistory(groupId: string, viewer: Visibility): GroupHistory {
    this.#keepSampling();
    return this.#groups.historyOf(groupId, viewer);
  }

  /** Omits the samples in which the queue's status was unknown. */
  queueHistory(name: string): QueueHistory {
    this.#keepSampling();
    const samples = this.#rates.flatMap(({ time, queues }) => {
      const rate = queues === undefined ? 'unknown' : (queues.get(name) ?? noJobs);
      return rate === 'unknown' ? [] : [{ time, ...rate }];
    });
    return {
      times: samples.map(({ time }) => time),
      completedPerMinute: samples.map(({ completedPerMinute }) => completedPerMinute),
      failedPerMinute: samples.map(({ failedPerMinute }) => failedPerMinute),
    };
  }

  read(viewer: Visibility): TrafficView {
    this.#keepSampling();
    const seen = new Map<string, number[]>();
    const sums = this.#rates.map(({ topics }, at) => {
      const sum = { ...noRate };
      for (const [name, rate] of topics) {
        if (!viewer.canDescribe('TOPIC', name)) continue;
        sum.records += rate.records;
        sum.bytes += rate.bytes;
        sum.recordsRead += rate.recordsRead;
        sum.bytesRead += rate.bytesRead;
        if (rate.records === 0) continue;
        const recent = getOrCreate(seen, name, () => Array.from(this.#rates, () => 0));
        recent[at] = rate.records;
      }
      return sum;
    });
    const times = this.#rates.map(({ time }) => time);
    return {
      intervalMs: this.#intervalMs,
      times,
      records: sums.map(({ records }) => records),
      bytes: sums.map(({ bytes }) => bytes),
      recordsRead: smooth(
        times,
        sums.map(({ recordsRead }) => recordsRead),
      ),
      bytesRead: smooth(
        times,
        sums.map(({ bytesRead }) => bytesRead),
      ),
      topics: Array.from(seen, ([name, recent]) => ({ name, recent: recent.slice(-samplesPerTopic) })),
    };
  }

  close(): void {
    this.#task.stop();
  }

  /** Switches to the short interval, and starts sampling if necessary. */
  #keepSampling(): void {
    this.#lastRequestAt = Date.now();
    if (this.#isIdle) this.#task.start(this.#sampledAt + this.#intervalMs - performance.now());
    this.#isIdle = false;
    this.#task.startIfIdle(0);
  }

  /** Takes a sample and returns the delay before the next one. A failed sample leaves a gap in the history. */
  async #sampleAndPlanNext(): Promise<NextRun> {
    this.#isIdle = false;
    const startedAt = performance.now();
    await this.#sample().catch(() => undefined);
    this.#sampledAt = performance.now();
    const tookMs = this.#sampledAt - startedAt;
    const isInUse = Date.now() - this.#lastRequestAt < maxSamples * this.#intervalMs;
    if (++this.#sampleCount < firstSamples) return { delayMs: this.#intervalMs };
    if (isInUse) {
      return { delayMs: Math.max(this.#intervalMs, Math.min(maxPauseMs, pauseFactor * tookMs)) };
    }
    if (this.#idleIntervalMs > 0) {
      this.#isIdle = true;
      return { delayMs: Math.max(this.#idleIntervalMs, Math.min(maxIdlePauseMs, idlePauseFactor * tookMs)) };
    }
    this.#before = undefined;
    this.#rates = [];
    this.#groups.clear();
    return { delayMs: Infinity };
  }

  async #sample(): Promise<void> {
    // Ignore a failure to read the consumer groups, because produce throughput can be measured without them.
    const listed = await readGroups(this.#kafka, allVisible).catch(() => []);
    // Skip a group whose offsets could not be read. Its empty list of topics would be charted as no lag.
    const groups = listed.filter(({ lag, topics }) => lag !== undefined || topics.length > 0);
    const { admin } = this.#kafka;
    await this.#cluster.metadata.refreshAll();
    const partitions = [...this.#cluster.metadata.image.topics.values()].flatMap(partitionsOfTopic);
    const [ends, disks] = await Promise.all([readOffsets(admin, partitions, 'latest'), readLogDirs(admin)]);
    const sizes = new Map<string, number>();
    for (const disk of disks.values()) {
      for (const [name, size] of disk.sizes) sizes.set(name, Math.max(size, sizes.get(name) ?? 0));
    }
    const now = { time: Date.now(), ends, sizes };
    const before = this.#before;
    this.#before = now;
    const read = this.#groups.add(now.time, groups);
    if (before === undefined) return;
    const seconds = (now.time - before.time) / 1000;
    const topics = new Map<string, Rate>();
    const rateOf = (topic: string): Rate => getOrCreate(topics, topic, () => ({ ...noRate }));
    for (const partition of partitions) {
      const name = partitionName(partition);
      const written = growth(before.ends, now.ends, name);
      if (written === 0) continue;
      const rate = rateOf(partition.topic);
      rate.records += written / seconds;
      rate.bytes += growth(before.sizes, now.sizes, name) / seconds;
    }
    const recordSizes = await this.#recordSizes(
      partitions.filter(({ topic }) => read.has(topic)),
      now,
    );
    for (const [topic, records] of read) {
      const rate = rateOf(topic);
      rate.recordsRead = records / seconds;
      rate.bytesRead = rate.recordsRead * (recordSizes.get(topic) ?? 0);
    }
    // The other charts do not depend on the queues.
    const queues = await this.#jobRates().catch(() => undefined);
    this.#rates.push({ time: now.time, topics, queues });
    this.#rates = this.#rates.slice(-maxSamples).filter(({ time }) => time >= now.time - historyMs);
  }

  async #jobRates(): Promise<JobRates> {
    const rates = new Map<string, JobRate | 'unknown'>();
    for (const { name, status } of await readQueues(
      this.#kafka,
      await this.#kafka.listQueues({ timeoutMs: listTimeoutMs }),
    )) {
      if (status === undefined) {
        rates.set(name, 'unknown');
        continue;
      }
      const { completedPerMinute, failedPerMinute } = status;
      if (completedPerMinute + failedPerMinute > 0) rates.set(name, { completedPerMinute, failedPerMinute });
    }
    return rates;
  }

  /** Returns the mean record size in bytes, by topic. */
  async #recordSizes(partitions: readonly TopicPartition[], { ends, sizes }: Sample): Promise<Map<string, number>> {
    const starts = await readOffsets(this.#kafka.admin, partitions, 'earliest');
    const sumOf = (all: readonly TopicPartition[], valueOf: (name: string) => number): number =>
      all.reduce((sum, one) => sum + valueOf(partitionName(one)), 0);
    return new Map(
      Array.from(
        Map.groupBy(partitions, ({ topic }) => topic),
        ([topic, all]) => {
          const records = sumOf(all, (name) => (ends.get(name) ?? 0) - (starts.get(name) ?? 0));
          return [topic, records === 0 ? 0 : sumOf(all, (name) => sizes.get(name) ?? 0) / records];
        },
      ),
    );
  }
}

function smooth(times: readonly number[], values: readonly number[]): readonly number[] {
  return values.map((_, at) => {
    const last = values
      .slice(
        times.findIndex((time) => time > (times[at] ?? 0) - smoothingMs),
        at + 1,
      )
      .slice(-smoothingSamples);
    return last.reduce((sum, value) => sum + value, 0) / last.length;
  });
}

/**
 * Returns a partition's increase between two samples. It is 0 if a sample lacks the partition or the value decreased.
 */
function growth(before: ReadonlyMap<string, number>, now: ReadonlyMap<string, number>, name: string): number {
  const end = now.get(name) ?? 0;
  return Math.max(0, end - (before.get(name) ?? end));
}
