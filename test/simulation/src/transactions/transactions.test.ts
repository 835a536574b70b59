/** Transactions of both kinds of clients under faults: what must hold holds. That it can fail, the mutations show. */
import { expect, test } from 'vitest';
import { withoutAdditions, withoutWiderWorld } from '../cluster/settings.ts';
import { transactionFaults } from '../faults/transaction-faults.ts';
import { runSeed } from '../run-seed.ts';

test(
  'transactions keep their promises while applications change from one version to the other',
  { timeout: 600_000 },
  async () => {
    const { violation, state } = await runSeed({
      seed: 3,
      faultMs: 10_000,
      settings: { ...withoutWiderWorld, transactions: 'mixed', groups: [] },
    });
    expect(violation, state).toBeUndefined();
  },
);

test(
  'transactions keep their promises while their partitions and coordinators move',
  { timeout: 600_000 },
  async () => {
    const { violation, state, injected } = await runSeed({
      seed: 1,
      faultMs: 10_000,
      settings: { ...withoutAdditions, brokers: 4, transactions: 'new', transactionMoves: true },
    });
    expect(violation, state).toBeUndefined();
    for (const { name } of transactionFaults) expect(injected.get(name), name).toBeGreaterThan(0);
  },
);
