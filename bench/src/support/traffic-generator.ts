import type { Traffic, TrafficResult } from '../programs/traffic.ts';
import { ChildProgram } from './child-program.ts';
import type { LiveCluster } from './live-cluster.ts';
import { residentBytes, startIdleShare } from './process-stats.ts';
import { startWork, type Work } from './work.ts';

/** The work counts the records that a consumer received, and the CPU time of the brokers. */
export interface TrafficSample extends Work, Omit<TrafficResult, 'received'> {
  /** The highest resident memory of any broker. */
  readonly residentBytes: number;
  /** The CPU time of the generator as a fraction of one core. Near 1, the generator is the bottleneck. */
  readonly generatorLoad: number;
  /** The share of the machine's CPU time that was idle, from 0 to 1. */
  readonly idleShare: number;
}

/** Runs programs/traffic.ts. */
export class TrafficGenerator implements Disposable {
  readonly #program = new ChildProgram('traffic.ts');

  /** Starts the traffic, and measures it for as long as `during` runs. */
  async run(
    { bootstrap, pids }: Pick<LiveCluster, 'bootstrap' | 'pids'>,
    traffic: Omit<Traffic, 'bootstrap'>,
    during: () => Promise<unknown>,
  ): Promise<TrafficSample> {
    await this.#program.run({ ...traffic, bootstrap } satisfies Traffic);
    const endWork = startWork(pids);
    const endGeneratorWork = startWork([this.#program.pid]);
    const endIdleShare = startIdleShare();
    const residentBytes = await peakResidentBytes(pids, during);
    const idleShare = endIdleShare();
    const work = endWork(0);
    const generator = endGeneratorWork(0);
    const { received, ...latency } = await this.#program.run<TrafficResult>({ stop: true });
    const generatorLoad = generator.cpuSeconds / generator.seconds;
    return { ...work, ...latency, count: received, residentBytes, generatorLoad, idleShare };
  }

  [Symbol.dispose](): void {
    this.#program[Symbol.dispose]();
  }
}

/** Samples the processes while `during` runs, and returns the highest resident memory of any of them. */
async function peakResidentBytes(pids: readonly number[], during: () => Promise<unknown>): Promise<number> {
  let peak = 0;
  const sample = (): number => (peak = Math.max(peak, ...pids.map(residentBytes)));
  using _ = setInterval(sample, 500);
  await during();
  return sample();
}
