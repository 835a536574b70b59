/**
 * Renders data that is loaded from the admin API. It shows a skeleton while loading and an error if loading failed. If
 * a refresh failed or is overdue, it shows the stale data with a warning.
 */
import { agoText, clockText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import type { Resource } from '../data/use-resource.ts';
import { ProblemNote } from './problem-note.tsx';

interface LoadedProps<T> {
  readonly resource: Resource<T>;
  readonly children: (data: T) => JSX.Element;
}

export function Loaded<T>({ resource, children }: LoadedProps<T>): JSX.Element {
  const { data, problem, isOverdue, since } = resource;
  if (data === undefined) return problem === undefined ? <Skeleton /> : <ProblemNote problem={problem} />;
  return (
    <>
      {(problem !== undefined || isOverdue) && (
        <div class="note warn" role="status">
          <p>
            Last updated {agoText(since, Date.now())}. {problem?.detail ?? 'Waiting for the broker to respond.'}
          </p>
        </div>
      )}
      {children(data)}
    </>
  );
}

/** Marks a list that does not refresh by itself. */
export function LoadedAt({ time, refresh }: { time: number | undefined; refresh: () => void }): JSX.Element {
  return (
    <p class="quiet before">
      {time ? `As of ${clockText(new Date(time), new Date())}. ` : ''}This list does not refresh by itself.
      <button type="button" class="link" onClick={refresh}>
        Refresh
      </button>
    </p>
  );
}

/** The loading skeleton. It appears after a short delay, because most responses arrive sooner. */
export function Skeleton(): JSX.Element {
  return (
    <div class="outline quiet" role="status" aria-label="Loading">
      Loading…
      {[70, 90, 60, 80, 50].map((width) => (
        <i key={width} style={{ width: `${width}%` }} />
      ))}
    </div>
  );
}
