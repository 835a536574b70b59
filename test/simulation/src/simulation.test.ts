/**
 * Tests that runs are deterministic, replays the regression seeds, and checks that the invariants detect each
 * deliberately injected bug (mutation).
 */
import { exemptions } from './oracle/exemptions.ts';
import { expect, test } from 'vitest';
import { withoutExtendedFeatures } from './cluster/settings.ts';
import type { Mutation } from './mutating.ts';
import { mutations } from './mutations.ts';
import { regressionSeeds, settingsOf } from './regression-seeds.ts';
import { runSeed } from './run-seed.ts';
import { tieringMutations } from './tiering/tiering-mutations.ts';
import { Violation } from './violation.ts';

const faultMs = 12_000;
const mutatedMs = 60_000;

test.each([1, 2])('seed %i passes and produces the same trace twice', { timeout: 600_000 }, async (seed) => {
  const first = await runSeed({ seed, faultMs, settings: withoutExtendedFeatures });
  expect(first.violation, first.state).toBeUndefined();
  expect(first.acknowledged).toBeGreaterThan(20);
  const second = await runSeed({ seed, faultMs, settings: withoutExtendedFeatures });
  expect(second.traceHash).toBe(first.traceHash);
});

test.each(regressionSeeds)('regression seed $seed passes: $found', async (regression) => {
  const { seed, faultSeconds } = regression;
  const settings = settingsOf(regression);
  const { violation, state } = await runSeed({ seed, faultMs: faultSeconds * 1000, settings });
  expect(violation, state).toBeUndefined();
});

const quick = mutations.filter(({ manualOnly }) => manualOnly !== true);

test.each(quick)('detects the mutation: $name', { timeout: 600_000 }, async (mutation) => {
  const { seed, virtualMs } = await firstFound(mutation);
  const without = { ...mutation, apply: () => () => undefined };
  // Without the mutation, the same faults must cause no violation.
  const { violation, state } = await runSeed({
    seed,
    mutation: without,
    faultMs: Math.min(virtualMs, mutation.faultMs ?? mutatedMs),
  });
  expect(violation, state).toBeUndefined();
});

test.each(exemptions)('a mutation is detected despite the exemption: %s', (exemption) => {
  expect([...quick, ...tieringMutations].flatMap(({ despite = [] }) => despite)).toContain(exemption);
});

interface Found {
  readonly seed: number;
  readonly virtualMs: number;
}

/**
 * Runs seeds until one violates an invariant in the mutation's `breaks` list. A seed that violates a different
 * invariant first does not count. The search stops after 25 seeds, because random runs would rarely find a bug that
 * needs more.
 */
async function firstFound(mutation: Mutation): Promise<Found> {
  const { firstDetectingSeed = 1 } = mutation;
  const others = new Set<string>();
  for (let seed = firstDetectingSeed; seed < firstDetectingSeed + 25; seed++) {
    const { violation, virtualMs } = await runSeed({ seed, mutation, faultMs: mutation.faultMs ?? mutatedMs });
    if (violation === undefined) continue;
    if (!(violation instanceof Violation)) throw violation;
    if (mutation.breaks.includes(violation.invariant)) return { seed, virtualMs };
    others.add(violation.invariant);
  }
  return expect.unreachable(`no seed detected "${mutation.name}"; other violations: ${[...others].join(', ')}`);
}
