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

export interface Rejection {
  readonly id: string;
  readonly reason: string;
}

interface BulkProgress {
  readonly status: 'idle' | 'running' | 'stopping';
  /** The number of items that are done, whether they were changed, skipped or no longer existed. */
  readonly processed: number;
  readonly changed: number;
  /** The number of items in a failed batch that may have had an effect. */
  readonly unconfirmed: number;
  /** The number of items that were sent again after they may have had an effect. */
  readonly repeated: number;
  readonly skipped: readonly Rejection[];
  /** The item before which the action has stopped. */
  readonly rejection: Rejection | undefined;
  readonly isDone: boolean;
  readonly problem: Problem | undefined;
}

interface BatchResult {
  readonly changed: number;
  readonly repeated?: number | undefined;
  /** Unless the batch was told to skip rejected items, it has stopped before the first. */
  readonly rejected?: readonly Rejection[] | undefined;
}

export interface BulkSteps<Item> {
  readonly apply: (
    batch: readonly Item[],
    options: { readonly signal: AbortSignal; readonly skipsRejected: boolean },
  ) => Promise<BatchResult>;
  /** Runs after the last batch. */
  readonly finish?: ((signal: AbortSignal) => Promise<unknown>) | undefined;
}

/** Which rejected items a run skips: none, the one before which the action has stopped, or all. */
export type Skip = 'none' | 'one' | 'all';

export interface BulkAction<Item> extends BulkProgress {
  /** Starts, or continues after the batches that have succeeded. Does nothing while the action runs. */
  readonly run: (items: readonly Item[], steps: BulkSteps<Item>, skip: Skip) => void;
  /** Stops after the current batch. A second call stops waiting for that batch, which is then unconfirmed. */
  readonly stop: () => void;
}

/** The HTTP statuses with which the admin API rejects a batch before it changes anything. */
const rejections = new Set([401, 403, 404, 409, 412, 429]);
const notStarted: BulkProgress = {
  status: 'idle',
  processed: 0,
  changed: 0,
  unconfirmed: 0,
  repeated: 0,
  skipped: [],
  rejection: undefined,
  isDone: false,
  problem: undefined,
};

function afterBatch(
  before: BulkProgress,
  batch: readonly { readonly id: string }[],
  result: BatchResult,
  skip: Skip,
): BulkProgress {
  const { changed, repeated = 0, rejected = [] } = result;
  const rejection = skip === 'all' ? undefined : rejected[0];
  return {
    ...before,
    processed:
      before.processed + (rejection === undefined ? batch.length : batch.findIndex(({ id }) => id === rejection.id)),
    changed: before.changed + changed,
    unconfirmed: 0,
    repeated: before.repeated + before.unconfirmed + repeated,
    skipped: skip === 'all' ? [...before.skipped, ...rejected] : before.skipped,
    rejection,
  };
}

/** While the action runs, the browser asks for a confirmation before it leaves or reloads the page. */
export function useBulkAction<Item extends { readonly id: string }>(): BulkAction<Item> {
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
  const run = async (items: readonly Item[], { apply, finish }: BulkSteps<Item>, skip: Skip): Promise<void> => {
    if (current.current !== undefined) return;
    const state = { isStopped: false, request: new AbortController() };
    const { signal } = state.request;
    current.current = state;
    let now: BulkProgress = { ...progress, status: 'running', rejection: undefined, problem: undefined };
    if (skip === 'one' && progress.rejection !== undefined) {
      now = { ...now, processed: now.processed + 1, skipped: [...now.skipped, progress.rejection] };
    }
    while (!now.isDone && now.rejection === undefined && !state.isStopped) {
      setProgress(now);
      const batch = items.slice(now.processed, now.processed + batchSize);
      try {
        if (batch.length === 0) await finish?.(signal);
        now =
          batch.length === 0
            ? { ...now, isDone: true }
            : afterBatch(now, batch, await apply(batch, { signal, skipsRejected: skip === 'all' }), skip);
      } catch (error) {
        const problem = signal.aborted ? undefined : problemOf(error);
        const hadNoEffect = problem !== undefined && rejections.has(problem.status);
        now = hadNoEffect
          ? { ...now, problem }
          : { ...now, problem, unconfirmed: batch.length, repeated: now.repeated + now.unconfirmed };
        break;
      }
    }
    current.current = undefined;
    setProgress({ ...now, status: 'idle' });
    void queries.invalidateQueries();
  };
  return { ...progress, stop, run: (...args) => void run(...args) };
}
