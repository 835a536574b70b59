import type { Figure } from './figure.ts';

export interface PartContext {
  /** Number of times to repeat each measurement. The two sides of a comparison alternate. */
  readonly rounds: number;
  /** Reports a measurement that was skipped, with the reason. */
  readonly skip: (what: string) => void;
  /** Prints a progress message. */
  readonly note: (what: string) => void;
}

/** A benchmark, which `--only` selects by name. */
export interface Part {
  readonly name: string;
  /** One-line description for `--help`. */
  readonly about: string;
  run(context: PartContext): Promise<Figure[]>;
}
