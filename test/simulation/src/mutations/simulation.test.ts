/** Checks that the invariants detect each deliberately injected bug (mutation). */
import { exemptions, type Exemption } from '../oracle/exemptions.ts';
import { expect, test } from 'vitest';
import { selectedForTests } from './mutating.ts';
import { detect } from './mutation-search.ts';
import { testedMutations } from './mutations.ts';
import { runSeed } from '../run-seed.ts';
import { incidentMutations } from '../tiering/incidents/incident-mutations.ts';
import { tieringMutations } from '../tiering/tiering-mutations.ts';

const mutations = selectedForTests(testedMutations);

test.each(mutations)('detects the mutation: $name', { timeout: 600_000 }, async (mutation) => {
  const detection = await detect(mutation);
  const without = { ...mutation, apply: () => () => undefined };
  // Without the mutation, the same faults must cause no violation.
  const { violation, state } = await runSeed({ ...detection, mutation: without });
  expect(violation, state).toBeUndefined();
});

/** Each run counts these exemptions, but no mutation in CI is known to reach them. */
const onlyCounted: readonly Exemption[] = [
  'partition without an eligible replica',
  'writer of an unavailable partition',
  'hanging transaction after a loss',
  'commit by an uninspected voter',
  'lock of an unknown leader epoch',
  'transaction from before the local log',
  'slow close',
  'record removed before its copy',
  // Long mutations reach these two.
  'acknowledgment by an unknown log',
  'compaction during a scan',
];
// Random faults rarely reach one exemption, so its mutation is in liveness/missing-coordinator.test.ts.
const testedWithSeeds = exemptions.filter(
  (exemption) => exemption !== 'recovery without a coordinator' && !onlyCounted.includes(exemption),
);

test.each(testedWithSeeds)('a mutation is detected despite the exemption: %s', (exemption) => {
  expect([...mutations, ...tieringMutations, ...incidentMutations].flatMap(({ despite = [] }) => despite)).toContain(
    exemption,
  );
});
