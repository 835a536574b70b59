import { TidelogNode } from '@tidelog/server';
import { expect, onTestFinished, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import { wrap } from '../mutations/mutating.ts';
import { runSeed } from '../run-seed.ts';

test('a blocking disk call of a running node is a violation', async () => {
  const restore = wrap(TidelogNode, 'start', (start) => async (options) => {
    const node = await start.call(TidelogNode, options);
    options.world.timers.after(1, () => options.world.disk.list(node.config.metadataLogDir));
    return node;
  });
  onTestFinished(restore);
  const { violation } = await runSeed({ seed: 2, faultMs: 1000, settings: withoutOptionalFeatures });
  expect(violation).toMatchObject({ invariant: 'blocking disk call' });
});
