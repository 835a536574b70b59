/** Collects the items that a filter selects, and then applies an action to exactly those items, in batches. */
import { useQueryClient } from '@tanstack/preact-query';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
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
  readonly status: 'idle' | 'running' | 'stopping';
  /** The number of items in the batches that have succeeded. */
  readonly processed: number;
  /** The number of those items that still existed. */
  readonly changed: number;
  /** The number of items in a failed batch that may have had an effect. */
  readonly unconfirmed: number;
  readonly problem: Problem | undefined;
}

/** Resolves with the number of changed items. */
export type ApplyBatch<Item> = (batch: readonly Item[], signal: AbortSignal) => Promise<number>;

export interface BulkAction<Item> extends BulkProgress {
  /** Starts, or continues after the batches that have succeeded. Does nothing while the action runs. */
  readonly run: (items: readonly Item[], apply: ApplyBatch<Item>) => void;
  /** Stops after the current batch. A second call stops waiting for that batch, which is then unconfirmed. */
  readonly stop: () => void;
}

/** The HTTP statuses with which the admin API rejects a batch before it changes anything. */
const rejections = new Set([401, 403, 404, 409, 429]);
const notStarted: BulkProgress = { status: 'idle', processed: 0, changed: 0, unconfirmed: 0, problem: undefined };

/** While the action runs, the browser asks for a confirmation before it leaves or reloads the page. */
export function useBulkAction<Item>(): BulkAction<Item> {
  const queries = useQueryClient();
  const [progress, setProgress] = useState(notStarted);
  const current = useRef<{ isStopped: boolean; readonly request: AbortController }>(undefined);
  const isIdle = progress.status === 'idle';
  useLayoutEffect(() => {
    if (isIdle) return undefined;
    const warn = (event: Event): void => event.preventDefault();
    window.addEventListener('beforeunload', warn);
    return () => window.removeEventListener('beforeunload', warn);
  }, [isIdle]);
  const stop = (): void => {
    const state = current.current;
    if (state === undefined) return;
    if (state.isStopped) state.request.abort();
    state.isStopped = true;
    setProgress((before) => ({ ...before, status: 'stopping' }));
  };
  const run = async (items: readonly Item[], apply: ApplyBatch<Item>): Promise<void> => {
    if (current.current !== undefined) return;
    const state = { isStopped: false, request: new AbortController() };
    current.current = state;
    let { processed, changed, unconfirmed } = progress;
    let problem: Problem | undefined;
    while (processed < items.length && !state.isStopped) {
      setProgress({ status: 'running', processed, changed, unconfirmed, problem });
      const batch = items.slice(processed, processed + batchSize);
      try {
        changed += await apply(batch, state.request.signal);
      } catch (error) {
        problem = state.request.signal.aborted ? undefined : problemOf(error);
        if (problem === undefined || !rejections.has(problem.status)) unconfirmed = batch.length;
        break;
      }
      processed += batch.length;
      unconfirmed = 0;
    }
    current.current = undefined;
    setProgress({ status: 'idle', processed, changed, unconfirmed, problem });
    void queries.invalidateQueries();
  };
  return { ...progress, stop, run: (items, apply) => void run(items, apply) };
}
