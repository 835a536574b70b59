/** Reports the result of deleting groups or offsets, one line per item. */
import type { KafkaError } from '@tidelog/client';
import type { CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';

interface Deletions {
  readonly names: readonly string[];
  readonly failures: Readonly<Record<string, KafkaError>>;
  /** Returns the line for an item that was deleted. */
  readonly done: (name: string) => string;
}

export function printDeletions(flags: CommonFlags, { names, failures, done }: Deletions): void {
  const shown = names.map((what) => ({ what, error: failures[what]?.message ?? null }));
  if (flags.json === true) printJson(shown);
  else for (const { what, error } of shown) console.log(error ?? done(what));
  if (shown.some(({ error }) => error !== null)) process.exitCode = 1;
}
