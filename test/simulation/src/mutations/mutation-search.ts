/**
 * Finds a seed that detects a mutation. mutation-seeds.json records one seed for each mutation, so that its test
 * needs only one run. A change in timing can make a recorded seed miss the bug. The tests then search, which is correct
 * but slow, until `npm run explore -- simulate --update-mutation-seeds` records new seeds.
 */
import { writeFileSync } from 'node:fs';
import type { Mutation } from './mutating.ts';
import recorded from './mutation-seeds.json' with { type: 'json' };
import { runSeed } from '../run-seed.ts';
import { Violation } from '../violation.ts';

/** Random runs would rarely find a bug that needs more seeds than this. */
const maxSeed = 40;
const defaultFaultMs = 60_000;

export interface SearchedMutation extends Pick<Mutation, 'name' | 'breaks' | 'faultMs' | 'apply'> {
  /** The kind of run that exposes the bug. Defaults to `runSeed`. */
  readonly run?: typeof runSeed;
}

export interface Detection {
  readonly seed: number;
  /** How long faults were injected before the violation, in virtual milliseconds. */
  readonly faultMs: number;
}

/**
 * Runs seeds until one violates an invariant in the mutation's `breaks` list. A seed that violates a different
 * invariant first does not count.
 *
 * @throws Error if no seed detects the mutation.
 */
export async function detect(mutation: SearchedMutation): Promise<Detection> {
  const { name, breaks, faultMs = defaultFaultMs, run = runSeed } = mutation;
  const first = (recorded as Partial<Record<string, number>>)[name] ?? 1;
  const others = new Set<string>();
  for (const seed of new Set([first, ...Array.from({ length: maxSeed }, (_, index) => index + 1)])) {
    const { violation, virtualMs } = await run({ seed, mutation, faultMs });
    if (violation === undefined) continue;
    if (!(violation instanceof Violation)) throw violation;
    if (breaks.includes(violation.invariant)) return { seed, faultMs: Math.min(virtualMs, faultMs) };
    others.add(violation.invariant);
  }
  throw new Error(`no seed detected "${name}"; other violations: ${[...others].join(', ')}`);
}

/** Rewrites mutation-seeds.json, and prints each mutation's seed as it is found. */
export async function updateMutationSeeds(mutations: readonly SearchedMutation[]): Promise<void> {
  const seeds: Record<string, number> = {};
  for (const mutation of mutations) {
    const { seed } = await detect(mutation);
    console.log(`seed ${seed} detects the mutation: ${mutation.name}`);
    seeds[mutation.name] = seed;
  }
  writeFileSync(new URL('mutation-seeds.json', import.meta.url), `${JSON.stringify(seeds, undefined, 2)}\n`);
}
