import { must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { pickSettings } from './settings.ts';
import { SimCluster } from './sim-cluster.ts';

test('corruption exempts only the fetch errors of its own partition', () => {
  const random = new SeededRandom(1);
  const cluster = new SimCluster({ random, settings: pickSettings(random), onLine: () => undefined });
  cluster.corruption = { node: must(cluster.nodes[0]), directory: '/data/preload-10' };
  expect(cluster.toleratesFetchError('preload', 1)).toBe(false);
  expect(cluster.toleratesFetchError('load', 10)).toBe(false);
  expect(cluster.toleratesFetchError('preload', 10)).toBe(true);
  expect([...cluster.exemptions]).toEqual([['fetch error during corruption', 1]]);
});
