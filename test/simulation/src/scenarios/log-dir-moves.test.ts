/** Moves replicas between log directories under load, with crashes at the disk operations of the moves. */
import { expect, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import { logDirMoveFaults } from '../faults/log-dir-move-faults.ts';
import { runSeed } from '../run-seed.ts';

test('moves between log directories violate no invariant', { timeout: 600_000 }, async () => {
  const features = {
    dataVolumes: 2,
    logDirMoves: true,
    syncsPerDirectory: true,
  } as const;
  const lines: string[] = [];
  const { violation, state, injected } = await runSeed({
    seed: 1,
    faultMs: 15_000,
    faults: logDirMoveFaults,
    settings: { ...withoutOptionalFeatures, ...features },
    onLine: ({ message }) => void lines.push(message),
  });
  expect(violation, state).toBeUndefined();
  expect(injected.get('crash during a log directory move')).toBeGreaterThan(0);
  expect(lines).toContain('moved a log to another log directory');
});
