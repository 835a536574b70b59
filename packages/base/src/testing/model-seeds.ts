/**
 * Returns the seeds for a randomized test. CI always uses the same seeds, so that a commit's result is reproducible. To
 * try others, run `npm run explore` or set them manually:
 *
 *   TIDELOG_SEED=1208 TIDELOG_SEEDS=1 npx vitest run packages/raft/src/core/raft-core.test.ts
 */
export function modelSeeds(count: number): readonly number[] {
  const { TIDELOG_SEED: first = 1, TIDELOG_SEEDS: length = count } = process.env;
  return Array.from({ length: Number(length) }, (_, index) => Number(first) + index);
}
