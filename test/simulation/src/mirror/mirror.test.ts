/** Runs fixed seeds of the mirror, and checks that its oracle detects the mutations. */
import { expect, test } from 'vitest';
import { detect } from '../mutations/mutation-search.ts';
import { mirrorMutations } from './mirror-mutations.ts';
import { runMirrorSeed } from './run-mirror-seed.ts';

test.each([
  { name: 'a migration with late requests', merge: false, sourceNodes: [3], targetNodes: 3, hasLateRequests: true },
  { name: 'a merge of two sites', merge: true, sourceNodes: [1, 1], targetNodes: 3, hasLateRequests: false },
])('$name copies each record once', async (choices) => {
  const scenario = { ...choices, recordAgeMs: 0, targetHasGaps: true, returns: false };
  const { violation, state, acknowledged, injected } = await runMirrorSeed({ seed: 1, scenario });
  expect(violation, state).toBeUndefined();
  expect(acknowledged).toBeGreaterThan(20);
  expect(injected.size).toBeGreaterThan(0);
});

test('a migration and its way back produce the same trace twice', async () => {
  const scenario = { merge: false, sourceNodes: [1], targetNodes: 1, hasLateRequests: false, returns: true };
  const options = { seed: 2, scenario: { ...scenario, sourceHasGaps: false, targetHasGaps: true } };
  const first = await runMirrorSeed(options);
  expect(first.violation, first.state).toBeUndefined();
  expect((await runMirrorSeed(options)).traceHash).toBe(first.traceHash);
});

test.each(mirrorMutations)('detects the mutation: $name', async (mutation) => {
  const { seed } = await detect(mutation);
  const { violation, state } = await mutation.run({ seed });
  expect(violation, state).toBeUndefined();
});
