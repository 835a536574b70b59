/** Collects the items that a filter selects, and then applies an action to exactly those items, in batches. */
import { useQueryClient } from '@tanstack/preact-query';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import { problemOf } from './api-client.ts';

/** Yields the selected items in pages. */
export type ItemSearch<Item> = (signal: AbortSignal) => AsyncIterable<readonly Item[]>;

export interface Selection<Item> {
  readonly items: readonly Item[];
  readonly isComplete: boolean;
  readonly problem: Problem | undefined;
}

/** Bounds the memory of the browser tab. */
const maxItems = 100_000;
const tooMany = { title: 'TOO_MANY_MATCHES', status: 0, detail: 'More than 100,000 items match. Narrow the filter.' };
const batchSize = 200;

/** Runs the search once, when the component is mounted. */
export function useSelection<Item>(search: ItemSearch<Item>): Selection<Item> {
  const [selection, setSelection] = useState<Selection<Item>>({ items: [], isComplete: false, problem: undefined });
  useEffect(() => {
    const controller = new AbortController();
    let items: readonly Item[] = [];
    const collect = async (): Promise<void> => {
      for await (const page of search(controller.signal)) {
        items = items.concat(page);
        setSelection({ items, isComplete: false, problem: items.length > maxItems ? tooMany : undefined });
        if (items.length > maxItems) return;
      }
      setSelection({ items, isComplete: true, problem: undefined });
    };
    collect().catch((error: unknown) => setSelection({ items, isComplete: false, problem: problemOf(error) }));
    return () => controller.abort();
  }, []);
  return selection;
}

interface BulkProgress {
  readonly isRunning: boolean;
  /** The number of items in the batches that have succeeded. */
  readonly processed: number;
  /** The number of those items that still existed. */
  readonly changed: number;
  readonly problem: Problem | undefined;
}

export interface BulkAction<Item> extends BulkProgress {
  /** Starts, or continues after the batches that have succeeded. `apply` resolves with the number of changed items. */
  readonly run: (items: readonly Item[], apply: (batch: readonly Item[]) => Promise<number>) => void;
  /** Stops after the current batch. So does unmounting the component. */
  readonly stop: () => void;
}

export function useBulkAction<Item>(): BulkAction<Item> {
  const queries = useQueryClient();
  const [progress, setProgress] = useState<BulkProgress>({
    isRunning: false,
    processed: 0,
    changed: 0,
    problem: undefined,
  });
  const isStopped = useRef(false);
  const stop = (): void => void (isStopped.current = true);
  useEffect(() => stop, []);
  const run = async (...[items, apply]: Parameters<BulkAction<Item>['run']>): Promise<void> => {
    let { processed, changed } = progress;
    let problem: Problem | undefined;
    isStopped.current = false;
    try {
      while (processed < items.length && !isStopped.current) {
        setProgress({ isRunning: true, processed, changed, problem });
        const batch = items.slice(processed, processed + batchSize);
        changed += await apply(batch);
        processed += batch.length;
      }
    } catch (error) {
      problem = problemOf(error);
    }
    setProgress({ isRunning: false, processed, changed, problem });
    void queries.invalidateQueries();
  };
  return { ...progress, stop, run: (items, apply) => void run(items, apply) };
}
