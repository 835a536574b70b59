/**
 * Calls `work` `count` times from `lanes` concurrent loops. Each loop starts its next call when the previous one ends.
 */
export async function inLanes(
  { count, lanes }: { readonly count: number; readonly lanes: number },
  work: (index: number, lane: number) => Promise<void>,
): Promise<void> {
  let next = 0;
  await Promise.all(
    Array.from({ length: lanes }, async (_, lane) => {
      while (next < count) await work(next++, lane);
    }),
  );
}
