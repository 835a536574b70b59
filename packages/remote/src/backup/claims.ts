/**
 * Claims a generation without conditional writes: write a claim under a unique key, then list the claims. Of two
 * clusters that do so at the same time, at least one sees the other's claim and withdraws its own.
 */
import { Chunks, tidelogVersion, type Bucket, type Random } from '@tidelog/base';
import { listAll } from '../bucket/list-all.ts';
import { generationKey, generationsPrefix, parseKey, type Claim } from '../format/keys.ts';
import { latestGeneration, rivalsOf } from './core/ownership.ts';

/** The nonce gives each attempt its own key, so that a withdrawal removes no other claim. */
const nonceBytes = 4;

export async function listClaims(bucket: Bucket): Promise<Claim[]> {
  const claims: Claim[] = [];
  for await (const { key } of listAll(bucket, generationsPrefix)) {
    const parsed = parseKey(key);
    if (parsed?.kind === 'generation') claims.push(parsed);
  }
  return claims;
}

/** Returns true if the claim succeeded, and false if another cluster has claimed the same or a later generation. */
export async function tryClaim(bucket: Bucket, claim: Claim, random: Random): Promise<boolean> {
  const key = generationKey(claim, random.bytes(nonceBytes));
  const note = `Tidelog ${tidelogVersion} claimed generation ${claim.generation} of this prefix. Do not delete.\n`;
  await bucket.put(key, Chunks.of(Buffer.from(note)));
  if (rivalsOf(claim, await listClaims(bucket)).length === 0) return true;
  await bucket.delete(key);
  return false;
}

/** Returns the generation that a cluster must claim to take the prefix over. It exceeds `known`. */
export async function nextGeneration(bucket: Bucket, known: number): Promise<number> {
  return Math.max(known, latestGeneration(await listClaims(bucket))) + 1;
}
