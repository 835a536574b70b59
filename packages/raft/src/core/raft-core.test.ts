import { modelSeeds } from '@tidelog/base';
import { expect, test } from 'vitest';
import { defaultRaftConfig } from '../raft-config.ts';
import { runSeed } from '../testing/sim-run.ts';

test('the quorum stays safe and live under crashes, message loss, partitions and voter changes', () => {
  const seeds = modelSeeds(30);
  let committed = 0;
  for (const seed of seeds) {
    try {
      committed += runSeed({ seed, config: defaultRaftConfig }).committed;
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
  }
  expect(committed).toBeGreaterThan(seeds.length * 5);
});

test('the same seed produces the same trace', () => {
  const run = (): string[] => {
    const lines: string[] = [];
    runSeed({ seed: 7, config: defaultRaftConfig, trace: (line) => lines.push(line) });
    return lines;
  };
  expect(run()).toEqual(run());
});

test.each([1208, 1544, 1692])(
  'a static quorum elects a leader when most voters start with empty disks (seed %i)',
  (seed) => {
    expect(runSeed({ seed, config: defaultRaftConfig, isStatic: true, faultyMs: 20_000 }).committed).toBeGreaterThan(0);
  },
);
