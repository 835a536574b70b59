/** The assignors that the group leader runs in the classic protocol. */
import type { Claim } from './embedded-protocol.ts';

export type Assignments = ReadonlyMap<string, readonly number[]>;

/** Assigns the partitions round-robin, ignoring current ownership. */
export function assignRoundRobin(members: readonly string[], partitions: number): Assignments {
  const shares = new Map<string, number[]>(members.map((memberId) => [memberId, []]));
  const lists = [...shares.values()];
  for (let partition = 0; partition < partitions; partition++) lists[partition % lists.length]?.push(partition);
  return shares;
}

/**
 * Assigns partitions cooperatively (KIP-429). Each member keeps its partitions up to its fair share. A partition that
 * moves is left unassigned for one generation, so that its owner revokes it first. If two members claim a partition,
 * the one with the later generation keeps it.
 */
export function assignCooperatively(claims: readonly Claim[], partitions: number): Assignments {
  const ownerOf = new Map<number, Claim>();
  for (const claim of claims) {
    for (const partition of claim.owned) {
      const other = ownerOf.get(partition);
      if (other === undefined || other.generationId < claim.generationId) ownerOf.set(partition, claim);
    }
  }
  const shares = new Map<string, number[]>(claims.map(({ memberId }) => [memberId, []]));
  const max = Math.ceil(partitions / claims.length);
  const free: number[] = [];
  for (let partition = 0; partition < partitions; partition++) {
    const share = shares.get(ownerOf.get(partition)?.memberId ?? '');
    if (share !== undefined && share.length < max) share.push(partition);
    else if (share === undefined) free.push(partition);
  }
  for (const partition of free) {
    const smallest = [...shares.values()].reduce((a, b) => (b.length < a.length ? b : a));
    smallest.push(partition);
  }
  return shares;
}
