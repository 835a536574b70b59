/**
 * Two seeds, each twice with one trace; the seeds that failed once; and the check that the oracle can fail. Fresh seeds
 * are for `npm run explore`.
 */
import { expect, test } from 'vitest';
import { withoutWiderWorld } from './cluster/settings.ts';
import type { Mutation } from './mutating.ts';
import { mutations } from './mutations.ts';
import { regressionSeeds, settingsOf } from './regression-seeds.ts';
import { runSeed } from './run-seed.ts';
import { Violation } from './violation.ts';

const faultMs = 12_000;
const mutatedMs = 60_000;

test.each([1, 2])('seed %i holds and is the same twice', { timeout: 600_000 }, async (seed) => {
  const first = await runSeed({ seed, faultMs, settings: withoutWiderWorld });
  expect(first.violation, first.state).toBeUndefined();
  expect(first.acknowledged).toBeGreaterThan(20);
  const second = await runSeed({ seed, faultMs, settings: withoutWiderWorld });
  expect(second.traceHash).toBe(first.traceHash);
});

test.each(regressionSeeds)('seed $seed, which once found: $found', async (regression) => {
  const { seed, faultSeconds } = regression;
  const settings = settingsOf(regression);
  const { violation, state } = await runSeed({ seed, faultMs: faultSeconds * 1000, settings });
  expect(violation, state).toBeUndefined();
});

const quick = mutations.filter(({ byHand }) => byHand !== true);

test.each(quick)('finds that $name, and nothing without it', { timeout: 600_000 }, async (mutation) => {
  const { seed, virtualMs } = await firstFound(mutation);
  const without = { ...mutation, apply: () => () => undefined };
  // The same faults as far as they were needed.
  const { violation, state } = await runSeed({ seed, mutation: without, faultMs: Math.min(virtualMs, mutatedMs) });
  expect(violation, state).toBeUndefined();
});

interface Found {
  readonly seed: number;
  readonly virtualMs: number;
}

/**
 * Any seed does: a bug that needs a special one would not be found in fresh ones either. What breaks first may be
 * another promise than the one that the mistake is known by; then the next seed has to show that one.
 */
async function firstFound(mutation: Mutation): Promise<Found> {
  const { shownBy = 1 } = mutation;
  const others = new Set<string>();
  for (let seed = shownBy; seed < shownBy + 25; seed++) {
    const { violation, virtualMs } = await runSeed({ seed, mutation, faultMs: mutatedMs });
    if (violation === undefined) continue;
    if (!(violation instanceof Violation)) throw violation;
    if (mutation.breaks.includes(violation.invariant)) return { seed, virtualMs };
    others.add(violation.invariant);
  }
  return expect.unreachable(`no seed found that ${mutation.name}, only ${[...others].join(', ')}`);
}
