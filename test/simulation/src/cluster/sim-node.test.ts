import { must, SeededRandom } from '@tidelog/base';
import { TidelogNode } from '@tidelog/server';
import { expect, test, vi } from 'vitest';
import { pickSettings } from './settings.ts';
import { SimCluster } from './sim-cluster.ts';

test('a stop signal does not hide another error of the start', async () => {
  const start = TidelogNode.start.bind(TidelogNode);
  using _ = vi
    .spyOn(TidelogNode, 'start')
    .mockImplementation((options) => start(options).catch(() => Promise.reject(new TypeError('a planted bug'))));
  const random = new SeededRandom(1);
  const cluster = new SimCluster({ random, settings: pickSettings(random), onLine: () => undefined });
  const node = must(cluster.nodes[0]);
  node.start();
  node.stop(60_000, () => undefined);
  await cluster.runUntil(() => node.state === 'down', 60_000);
  expect(cluster.violation?.message).toContain('a planted bug');
});
