/** Validates the command-line flags of `npm run bench`. */
import type { SoakOptions } from './support/benchmark.ts';

export interface Flags {
  readonly only?: string | undefined;
  readonly rounds: string;
  readonly scale: string;
  readonly minutes: string;
  readonly snapshots?: string | undefined;
  readonly record: boolean;
}

export interface Options {
  readonly names: readonly string[];
  readonly rounds: number;
  readonly scale: number;
  readonly soak: SoakOptions;
}

/** These look for defects, and run only on request. */
const unpublished = ['width', 'soak'];

/**
 * `known` lists the benchmark names, and `nodeFlags` the extra flags of the brokers.
 *
 * @throws {Error} If a value is invalid, or if `--record` would store results that are not comparable with others.
 */
export function parseOptions(flags: Flags, known: readonly string[], nodeFlags: readonly string[]): Options {
  const names = flags.only?.split(',') ?? known.filter((name) => !unpublished.includes(name));
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`unknown benchmark "${unknown}": expected one of ${known.join(', ')}`);
  const rounds = Number(flags.rounds);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`invalid --rounds "${flags.rounds}": expected a positive integer`);
  const scale = Number(flags.scale);
  if (!(scale > 0 && scale <= 1))
    throw new Error(`invalid --scale "${flags.scale}": expected more than 0 and at most 1`);
  const minutes = Number(flags.minutes);
  if (!(minutes > 0 && Number.isFinite(minutes)))
    throw new Error(`invalid --minutes "${flags.minutes}": expected a positive number`);
  if (flags.record && (scale !== 1 || nodeFlags.length > 0))
    throw new Error('--record needs the standard workloads: remove --scale and TIDELOG_BENCH_NODE_FLAGS');
  const unrecordable = names.find((name) => unpublished.includes(name));
  if (flags.record && unrecordable !== undefined) throw new Error(`${unrecordable} is not published: remove --record`);
  return { names, rounds, scale, soak: { minutes, snapshots: flags.snapshots } };
}
