import type { BenchmarkResult } from './result.ts';

export interface BenchmarkContext {
  /** Number of times to repeat each measurement. The two sides of a comparison alternate. */
  readonly rounds: number;
  /** Reports a measurement that was skipped, with the reason. */
  readonly skip: (what: string) => void;
  /** Prints a progress message. */
  readonly note: (what: string) => void;
}

/** A benchmark, which `--only` selects by name. */
export interface Benchmark {
  readonly name: string;
  /** One-line description for `--help`. */
  readonly description: string;
  run(context: BenchmarkContext): Promise<BenchmarkResult[]>;
}
