import type { Measurement } from './measurement.ts';

export interface SoakOptions {
  readonly minutes: number;
  /** If set, the directory for heap snapshots of the first broker, from the middle and the end of the test. */
  readonly snapshots: string | undefined;
}

export interface BenchmarkContext {
  /** Number of times to repeat each measurement. */
  readonly rounds: number;
  /** Applies `--scale` to the size of a workload. */
  readonly scaled: (count: number) => number;
  readonly soak: SoakOptions;
  /** Reports a measurement that was skipped, with the reason. */
  readonly skip: (what: string) => void;
  /** Prints a progress message. */
  readonly note: (what: string) => void;
  /** Reports a failed check and sets the exit code to 1. The benchmark continues. */
  readonly fail: (reason: string) => void;
}

/** A benchmark, which `--only` selects by name. */
export interface Benchmark<Context = BenchmarkContext> {
  readonly name: string;
  /** One-line description for `--help`. */
  readonly description: string;
  /** If set, overrides `--rounds`, because each round takes long. */
  readonly rounds?: number;
  run(context: Context): Promise<Measurement[]>;
}
