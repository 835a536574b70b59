/** Measures the wall time and the CPU time of a workload. Every rate is reported with its CPU time per unit of work. */
import { compare, type Compared, type Measurement } from './measurement.ts';
import { cpuSeconds } from './process-stats.ts';
import { sumOf } from './statistics.ts';

export interface Work {
  /** The number of records, jobs or bytes that were processed. */
  readonly count: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

/**
 * Starts measuring the given processes, and returns a function that ends the measurement. Pass `seconds` to it if the
 * client has measured the wall time itself, for example to exclude its startup.
 */
export function startWork(pids: readonly number[]): (count: number, seconds?: number) => Work {
  const used = (): number => sumOf(pids.map(cpuSeconds));
  const usedBefore = used();
  const startedAt = performance.now();
  return (count, seconds = (performance.now() - startedAt) / 1000) => {
    return { count, seconds, cpuSeconds: used() - usedBefore };
  };
}

export function totalWork(works: readonly Work[]): Work {
  const total = (field: keyof Work): number => sumOf(works.map((work) => work[field]));
  return { count: total('count'), seconds: total('seconds'), cpuSeconds: total('cpuSeconds') };
}

/** The units of the two measurements for each kind of count, and the factors that convert to them. */
const units = {
  records: { rate: 'records/s', rateFactor: 1, cpu: 'µs/record', cpuFactor: 1e6 },
  jobs: { rate: 'jobs/s', rateFactor: 1, cpu: 'µs/job', cpuFactor: 1e6 },
  transactions: { rate: 'transactions/s', rateFactor: 1, cpu: 'µs/transaction', cpuFactor: 1e6 },
  commits: { rate: 'commits/s', rateFactor: 1, cpu: 'µs/commit', cpuFactor: 1e6 },
  bytes: { rate: 'MiB/s', rateFactor: 2 ** -20, cpu: 's/GiB', cpuFactor: 2 ** 30 },
};

export interface WorkDescription {
  readonly name: string;
  readonly counts: keyof typeof units;
  /** The processes whose CPU time was measured. Defaults to `broker`. */
  readonly cpuOf?: string;
}

/** Returns two measurements: the throughput, and the CPU time per unit of work. */
export function rateAndCpu(compared: Compared<Work>, description: WorkDescription): Measurement[] {
  const { name, counts, cpuOf = 'broker' } = description;
  const { rate, rateFactor, cpu, cpuFactor } = units[counts];
  const rateOf = (work: Work): number => (rateFactor * work.count) / work.seconds;
  const costOf = (work: Work): number => (cpuFactor * work.cpuSeconds) / work.count;
  return [
    compare(compared, rateOf, { name: `${name}: throughput`, unit: rate }),
    compare(compared, costOf, { name: `${name}: ${cpuOf} CPU`, unit: cpu }),
  ];
}
