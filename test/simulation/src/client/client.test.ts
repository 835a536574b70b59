/** Runs fixed seeds of the client workload, and checks that they still reach the producer's rare paths. */
import { PartitionQueue } from '@tidelog/client/testing';
import { expect, test } from 'vitest';
import { defaultReplication, withoutOptionalFeatures } from '../cluster/settings.ts';
import { faultsNamed, together, wrap } from '../mutations/mutating.ts';
import { runSeed, type RunOptions } from '../run-seed.ts';
import { clientFocus } from './client-mutations.ts';

const rarePaths = ['full window', 'split', 'overtaken batch', 'epoch bump', 'expired batch'] as const;
const settings = { ...withoutOptionalFeatures, ...clientFocus };

test.each([1, 2, 3, 4, 5, 6])('the client survives failing requests and handlers (seed %i)', async (seed) => {
  expect(await missedPaths({ seed, settings, faults: [], faultMs: 60_000 })).toEqual([]);
});

test.each([7, 8])('the client survives leader changes and broken connections (seed %i)', async (seed) => {
  const faults = faultsNamed('clean restart', 'preferred election', 'connection resets', 'delayed requests');
  const replicated = { ...settings, ...defaultReplication, brokers: 3 };
  expect(await missedPaths({ seed, settings: replicated, faults, faultMs: 40_000 })).not.toContain('overtaken batch');
});

/** Runs a seed, which must violate no invariant, and returns the rare paths that no producer took. */
async function missedPaths(options: RunOptions): Promise<string[]> {
  const missed = new Set(rarePaths);
  const apply = (): (() => void) => watchProducers((path) => missed.delete(path));
  const { violation, state } = await runSeed({ ...options, mutation: { apply } });
  expect(violation, state).toBeUndefined();
  return [...missed];
}

function watchProducers(onReached: (path: (typeof rarePaths)[number]) => void): () => void {
  const { prototype } = PartitionQueue;
  return together(
    wrap(prototype, 'send', (original) => {
      return function send(this: PartitionQueue, ...args) {
        const batch = original.apply(this, args);
        if (this.batches.indexOf(batch) === 4) onReached('full window');
        if (batch.identity.epoch > 0) onReached('epoch bump');
        return batch;
      };
    }),
    wrap(prototype, 'split', (original) => {
      return function split(this: PartitionQueue, batch, parts) {
        if (batch.sequence >= 0) onReached('split');
        original.call(this, batch, parts);
      };
    }),
    wrap(prototype, 'settled', (original) => {
      return function settled(this: PartitionQueue, batch, outcome) {
        if (outcome.delivered && batch.sequence >= 0 && !this.isNext(batch)) onReached('overtaken batch');
        original.call(this, batch, outcome);
      };
    }),
    wrap(prototype, 'expire', (original) => {
      return function expire(this: PartitionQueue, isDue) {
        const expired = original.call(this, isDue);
        if (expired.some(({ sequence }) => sequence >= 0)) onReached('expired batch');
        return expired;
      };
    }),
  );
}
