/**
 * Warms up the systems of a comparison on the workload that will be measured. On two cores, the JIT compilers of three
 * Apache Kafka brokers are busy for about three minutes, and Kafka's throughput doubles in that time.
 */
import type { BenchmarkContext } from './benchmark.ts';
import { kafkaLabel, maxJitShare } from './measurement.ts';
import { cpuSeconds, jitSeconds } from './process-stats.ts';
import { sumOf } from './statistics.ts';

interface System {
  readonly name: string;
  readonly pids: readonly number[];
}

/** The minimum duration of a step. Compilation comes in bursts, so a shorter step could fall between two of them. */
const stepMs = 10_000;
/** The warm-up ends after this many consecutive steps with little compilation. */
const settledSteps = 2;

export interface WarmUpLimits {
  /** How long each Tidelog system runs. */
  readonly tidelogMs: number;
  /** After this time, Kafka starts no further step. */
  readonly maxKafkaMs: number;
}

/** What `warmUp` reads from the operating system. */
interface Probes {
  readonly now: () => number;
  readonly cpuSeconds: (pid: number) => number;
  readonly jitSeconds: (pid: number) => number;
}

const systemProbes: Probes = { now: () => performance.now(), cpuSeconds, jitSeconds };

/** Repeats `run` on each system. Kafka runs until JIT compilation takes less than `maxJitShare` of its CPU time. */
export async function warmUp<Warmed extends System>(
  systems: readonly Warmed[],
  { scaled, note, tidelogMs, maxKafkaMs }: Pick<BenchmarkContext, 'scaled' | 'note'> & WarmUpLimits,
  run: (system: Warmed) => Promise<unknown>,
  probes = systemProbes,
): Promise<void> {
  const runFor = async (system: Warmed, ms: number): Promise<void> => {
    const until = probes.now() + scaled(ms);
    do await run(system);
    while (probes.now() < until);
  };
  const kafka = systems.find(({ name }) => name === kafkaLabel);
  const deadline = probes.now() + scaled(maxKafkaMs);
  if (kafka !== undefined) {
    for (let settled = 0; settled < settledSteps && probes.now() < deadline;) {
      const endJitShare = startJitShare(kafka, probes);
      await runFor(kafka, stepMs);
      const share = endJitShare();
      note(`JIT compilation took ${(100 * share).toFixed(1)}% of Kafka's CPU time`);
      settled = share < maxJitShare ? settled + 1 : 0;
    }
  }
  // Tidelog runs last, which gives Kafka's compilers the time to empty their queues.
  for (const system of systems) if (system !== kafka) await runFor(system, tidelogMs);
}

/** Returns a function that reports the share of JIT compilation in Kafka's CPU time since this call. */
export function startJitShare({ pids }: System, probes = systemProbes): () => number {
  const total = (read: (pid: number) => number): number => sumOf(pids.map(read));
  const jitBefore = total(probes.jitSeconds);
  const cpuBefore = total(probes.cpuSeconds);
  return () => (total(probes.jitSeconds) - jitBefore) / (total(probes.cpuSeconds) - cpuBefore);
}
