/** Serves the items of a request concurrently without blocking the event loop. */
import type { Steps } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';

const itemsPerStep = 64;

/**
 * Like `Promise.all(items.map(serve))`, but spreads the `serve` calls for a long list over several event loop
 * iterations.
 */
export async function mapInSteps<Item, Result>(
  context: Pick<RequestContext, 'inSteps'>,
  items: readonly Item[],
  serve: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  if (items.length <= itemsPerStep) return await Promise.all(items.map(serve));
  const groups: Promise<Result[]>[] = [];
  function* startAll(): Steps {
    for (let at = 0; at < items.length; at += itemsPerStep) {
      const group = Promise.all(items.slice(at, at + itemsPerStep).map(serve));
      // The promise is awaited below, which reports any failure. Attach a handler now so that an earlier failure does
      // not count as an unhandled rejection.
      group.catch(() => undefined);
      groups.push(group);
      yield;
    }
  }
  await context.inSteps(startAll());
  return (await Promise.all(groups)).flat();
}
