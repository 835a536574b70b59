/**
 * Warms up the systems of a comparison on the workload that will be measured. On two cores, the JIT compilers of three
 * Apache Kafka brokers are busy for about three minutes, and Kafka's throughput doubles in that time.
 */
import type { BenchmarkContext } from './benchmark.ts';
import { kafkaLabel, maxJitShare, type Measurement } from './measurement.ts';
import { cpuSeconds, jitSeconds } from './process-stats.ts';
import { sumOf } from './statistics.ts';

interface System {
  readonly name: string;
  readonly pids: readonly number[];
}

/** The minimum duration of a step. Compilation comes in bursts, so a shorter step could fall between two of them. */
const stepMs = 10_000;
/** V8 has optimized a broker's code after this many steps, so only Kafka runs any further ones. */
const maxSharedSteps = 4;
const maxSteps = 60;

/** What `warmUp` reads from the operating system. */
export interface Probes {
  readonly now: () => number;
  readonly cpuSeconds: (pid: number) => number;
  readonly jitSeconds: (pid: number) => number;
}

/**
 * Repeats `run` on each system in steps, until JIT compilation takes less than `maxJitShare` of Kafka's CPU time in a
 * step. Returns the share in Kafka's last step, which is higher only if the warm-up reached its limit of steps. Without
 * Kafka, it runs one step and returns undefined.
 */
export async function warmUp<Warmed extends System>(
  systems: readonly Warmed[],
  { scaled, note }: Pick<BenchmarkContext, 'scaled' | 'note'>,
  run: (system: Warmed) => Promise<unknown>,
  probes: Probes = { now: () => performance.now(), cpuSeconds, jitSeconds },
): Promise<number | undefined> {
  const runStep = async (system: Warmed): Promise<void> => {
    const until = probes.now() + scaled(stepMs);
    do await run(system);
    while (probes.now() < until);
  };
  const kafka = systems.find(({ name }) => name === kafkaLabel);
  const others = systems.filter((system) => system !== kafka);
  for (let step = 1; ; step++) {
    if (step <= maxSharedSteps) for (const system of others) await runStep(system);
    if (kafka === undefined) return undefined;
    const total = (read: (pid: number) => number): number => sumOf(kafka.pids.map(read));
    const [jitBefore, cpuBefore] = [total(probes.jitSeconds), total(probes.cpuSeconds)];
    await runStep(kafka);
    const share = (total(probes.jitSeconds) - jitBefore) / (total(probes.cpuSeconds) - cpuBefore);
    note(`warm-up step ${step}: JIT compilation took ${(100 * share).toFixed(1)}% of Kafka's CPU time`);
    if (share < maxJitShare || step >= scaled(maxSteps)) return share;
  }
}

/** Adds the result of `warmUp` to those measurements whose baseline is Kafka. */
export function withJitShare(jitShare: number | undefined, measurements: readonly Measurement[]): Measurement[] {
  return measurements.map((one) => (one.baseline?.name === kafkaLabel ? { ...one, jitShare } : one));
}
