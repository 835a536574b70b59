import { Chunks, SeededRandom, zeroUuid } from '@tidelog/base';
import { expect, test } from 'vitest';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { listClaims, nextGeneration, tryClaim } from './claims.ts';

const ours = { generation: 2, ownerId: zeroUuid };
const theirs = { generation: 2, ownerId: 'AAAAAAAAAAAAAAAAAAAAAg' };

test.for(['put', 'list'])(
  "exactly one cluster wins if a rival claims the prefix before the other's %s",
  async (delayed) => {
    const bucket = new MemoryBucket();
    const random = new SeededRandom(1);
    let hasRivalWon = false;
    bucket.intercept = async ({ operation }) => {
      if (operation !== delayed) return;
      bucket.intercept = undefined;
      hasRivalWon = await tryClaim(bucket, theirs, random);
    };
    const hasWon = await tryClaim(bucket, ours, random);
    expect(hasWon).toBe(!hasRivalWon);
    expect(await listClaims(bucket)).toMatchObject([hasWon ? ours : theirs]);
  },
);

test('the next generation exceeds every claim and the known generation', async () => {
  const bucket = new MemoryBucket();
  await bucket.put('generations/.DS_Store', Chunks.empty);
  await tryClaim(bucket, theirs, new SeededRandom(1));
  expect([await nextGeneration(bucket, 1), await nextGeneration(bucket, 5)]).toEqual([3, 6]);
});
