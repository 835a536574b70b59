/**
 * Whether a disk has room for more records, told by what is free of it and what is to stay free.
 *
 *   ample ──less is free than is to stay──▶ scarce ──less than half of that──▶ spent
 *     ▲                                      │  ▲                                │
 *     └──────────── half as much again ──────┘  └───────── three quarters ───────┘
 *
 * It begins and ends at different amounts, so that a disk at the limit does not change with every write.
 */
export type FreeSpaceLevel = 'normal' | 'low' | 'critical';

/** What is to stay free of a disk: bytes ("1073741824") or a share of it ("5%"), and of several the least. */
export function minFreeBytes(amounts: readonly string[], totalBytes: number): number {
  const bytes = amounts.map((amount) => {
    return amount.endsWith('%') ? (totalBytes * Number(amount.slice(0, -1))) / 100 : Number(amount);
  });
  return bytes.length === 0 ? 0 : Math.min(...bytes);
}

export function nextFreeSpaceLevel(
  before: FreeSpaceLevel,
  { free, keep }: { readonly free: number; readonly keep: number },
): FreeSpaceLevel {
  if (free < keep / 2 || (before === 'critical' && free < keep * 0.75)) return 'critical';
  return free < keep || (before !== 'normal' && free < keep * 1.5) ? 'low' : 'normal';
}

/** How much can be written before there may be less room. */
export function bytesUntilNextLevel(
  level: FreeSpaceLevel,
  { free, keep }: { readonly free: number; readonly keep: number },
): number {
  if (level === 'critical' || keep === 0) return Infinity;
  return free - (level === 'normal' ? keep : keep / 2);
}
