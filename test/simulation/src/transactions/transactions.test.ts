/**
 * Runs transactional clients under faults. To prove that these checks can detect bugs, transaction-mutations.ts injects
 * some on purpose.
 */
import { expect, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import { transactionFaults } from '../faults/transaction-faults.ts';
import { runSeed } from '../run-seed.ts';

test(
  'transactions violate no invariant while applications switch between the old and new protocol',
  { timeout: 600_000 },
  async () => {
    const { violation, state } = await runSeed({
      seed: 3,
      faultMs: 10_000,
      settings: { ...withoutOptionalFeatures, transactions: 'mixed', connectionFaults: true, statefulCopiers: true },
    });
    expect(violation, state).toBeUndefined();
  },
);

test(
  'transactions violate no invariant while their partitions and coordinators are reassigned',
  { timeout: 600_000 },
  async () => {
    const { violation, state, injected } = await runSeed({
      seed: 1,
      faultMs: 10_000,
      settings: { ...withoutOptionalFeatures, brokers: 4, transactions: 'new', transactionMoves: true },
    });
    expect(violation, state).toBeUndefined();
    for (const { name } of transactionFaults) expect(injected.get(name), name).toBeGreaterThan(0);
  },
);
