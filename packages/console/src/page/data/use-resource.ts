/** Polls an admin API resource while a view displays it. Views that use the same path share one query. */
import { keepPreviousData, useQuery } from '@tanstack/preact-query';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import { fetchJson, problemOf } from './api-client.ts';

export interface Resource<T> {
  /** The last successful response, which may be stale. */
  readonly data: T | undefined;
  /** The error of the latest request, if it failed. */
  readonly problem: Problem | undefined;
  /** The time at which `data` was received. */
  readonly since: number;
  /** True if `data` is old, as after returning to a view, and its refresh has been slow so far. */
  readonly isOverdue: boolean;
  readonly refresh: () => void;
}

export interface ResourceOptions<T> {
  /** The polling interval. With `false`, the resource loads once and again after each action. */
  readonly everyMs?: number | false;
  /** Keeps showing the previous path's data until the new path has loaded. */
  readonly keepsOld?: boolean;
  /** Loads the resource once, without a cache, for a dialog whose confirmation applies to what it shows. */
  readonly isSnapshot?: boolean;
  /** With `false`, nothing is requested. */
  readonly isEnabled?: boolean;
  /** Replaces the GET request, for a resource that takes several. */
  readonly load?: (path: string, signal: AbortSignal) => Promise<T>;
}

/**
 * Between polls, wait at least this many times as long as the last request took. This limits the load on the broker.
 */
const pauseFactor = 20;
/**
 * The maximum polling interval. Without it, one request that was slow because a broker was briefly unavailable would
 * stop the updates for a long time.
 */
const maxPauseMs = 15_000;
/** Without a time limit, a paused broker would leave its last response on the page as if it were current. */
const pollTimeoutMs = 15_000;
const outdatedMs = 20_000;
const tookMs = new Map<string, number>();
let mounts = 0;

async function fetchTimed<T>(path: string, signal: AbortSignal): Promise<T> {
  const startedAt = performance.now();
  const response = await fetchJson<T>(path, { signal });
  tookMs.set(path, performance.now() - startedAt);
  return response;
}

export function useResource<T>(
  path: string,
  {
    isSnapshot = false,
    everyMs = isSnapshot ? false : 5000,
    keepsOld,
    isEnabled = true,
    load = fetchTimed<T>,
  }: ResourceOptions<T> = {},
): Resource<T> {
  const [mountId] = useState(() => ++mounts);
  const { data, error, dataUpdatedAt, isFetching, refetch } = useQuery<T>({
    queryKey: isSnapshot ? [path, mountId] : [path],
    ...(isSnapshot && { staleTime: 'static', gcTime: 0 }),
    enabled: isEnabled,
    queryFn: ({ signal }) =>
      load(path, everyMs === false ? signal : AbortSignal.any([signal, AbortSignal.timeout(pollTimeoutMs)])),
    refetchInterval: () => everyMs && Math.max(everyMs, Math.min(maxPauseMs, pauseFactor * (tookMs.get(path) ?? 0))),
    ...(keepsOld === true && { placeholderData: keepPreviousData }),
  });
  // A refetch clears the error of a query without data. Keep it, or the error message would flash on every poll.
  const last = useRef({ path, error });
  if (error !== null || data !== undefined || last.current.path !== path) last.current = { path, error };
  const problem = last.current.error === null ? undefined : problemOf(last.current.error);
  const [isOverdue, setOverdue] = useState(false);
  useEffect(() => {
    setOverdue(false);
    if (!isFetching || dataUpdatedAt === 0 || Date.now() - dataUpdatedAt < outdatedMs) return undefined;
    const timer = window.setTimeout(() => setOverdue(true), 1000);
    return () => window.clearTimeout(timer);
  }, [isFetching, dataUpdatedAt]);
  // The last response of a deleted resource would show it as healthy.
  return {
    data: problem?.status === 404 ? undefined : data,
    problem,
    isOverdue,
    since: dataUpdatedAt,
    refresh: () => void refetch(),
  };
}
