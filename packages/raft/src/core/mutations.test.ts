/** Mutation tests for the invariant checkers: each deliberately broken Raft rule must cause a violation. */
import { expect, test } from 'vitest';
import { defaultRaftConfig } from '../raft-config.ts';
import { runSeed } from '../testing/sim-run.ts';
import type { SimMutation } from '../testing/sim-quorum.ts';

const seeds = 150;

/** Runs consecutive seeds with the mutation and returns the first failure message. */
function firstViolation(mutation: SimMutation, firstSeed: number): string | undefined {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    try {
      const isStatic = mutation === 'freshVotersVote';
      // Slow syncs make it likely that a crash loses unsynced records.
      const slow = mutation === 'syncsNotAwaited' ? { maxSyncMs: 400 } : {};
      runSeed({ seed, config: defaultRaftConfig, mutation, isStatic, faultyMs: 30_000, ...slow });
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }
  return undefined;
}

/**
 * Each case starts at a seed that currently detects the mutation. If that seed stops detecting it, the test tries later
 * seeds.
 */
test.each([
  ['votesNotPersisted', 4, /election safety|leader completeness|state machine safety|log matching/],
  ['syncsNotAwaited', 2, /leader completeness|state machine safety|committed records would be lost|log matching/],
  [
    'truncationSkipped',
    1,
    /leader completeness|state machine safety|log matching|not committed on all members|batch at/,
  ],
  ['freshVotersVote', 30, /election safety|leader completeness|state machine safety|log matching/],
] satisfies [SimMutation, number, RegExp][])(
  'the simulation detects the mutation %s',
  (mutation, firstSeed, expected) => {
    expect(firstViolation(mutation, firstSeed)).toMatch(expected);
  },
);
