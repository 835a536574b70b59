/** Yields the result of `load` for each item in order, with up to `concurrency` calls in flight or waiting. */
export async function* loadAhead<Item, Result>(
  items: Iterable<Item>,
  concurrency: number,
  load: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const started: Promise<Result>[] = [];
  for (const item of items) {
    const result = load(item);
    // The error is thrown when the caller reaches this item, and is irrelevant if the caller stops earlier.
    result.catch(() => undefined);
    started.push(result);
    if (started.length >= concurrency) yield* started.splice(0, 1);
  }
  yield* started;
}
