/**
 * Calls `work` `count` times from `lanes` concurrent loops. Each loop starts its next call when the previous one ends.
 */
export async function runConcurrently(
  { count, concurrency }: { readonly count: number; readonly concurrency: number },
  work: (index: number, worker: number) => Promise<void>,
): Promise<void> {
  let next = 0;
  await Promise.all(
    Array.from({ length: concurrency }, async (_, worker) => {
      while (next < count) await work(next++, worker);
    }),
  );
}
