/**
 * Renders a resource. It shows a skeleton while loading, the error if there is no data, and a warning above stale data.
 */
import { useQueryClient } from '@tanstack/preact-query';
import type { JSX } from 'preact';
import { agoText } from '../../core/format.ts';
import { hasToken, rememberToken } from '../data/api-client.ts';
import { textOfField } from '../data/text-of-field.ts';
import type { Resource } from '../data/use-resource.ts';
import { ProblemNote } from './problem-note.tsx';

interface LoadedProps<T> {
  readonly resource: Resource<T>;
  readonly children: (data: T) => JSX.Element;
}

export function Loaded<T>({ resource, children }: LoadedProps<T>): JSX.Element {
  const { data, problem, since } = resource;
  if (problem?.status === 401) return <TokenForm detail={problem.detail} />;
  if (data === undefined) return problem === undefined ? <Skeleton /> : <ProblemNote problem={problem} />;
  return (
    <>
      {problem !== undefined && (
        <div class="note warn" role="status">
          <p>
            Last updated {agoText(since, Date.now())}. {problem.detail}
          </p>
        </div>
      )}
      {children(data)}
    </>
  );
}

/** The loading skeleton. It appears after a short delay, because most responses arrive sooner. */
function Skeleton(): JSX.Element {
  return (
    <div class="outline" role="status" aria-label="Loading">
      {[70, 90, 60, 80, 50].map((width) => (
        <i key={width} style={{ width: `${width}%` }} />
      ))}
    </div>
  );
}

function TokenForm({ detail }: { detail: string }): JSX.Element {
  const queries = useQueryClient();
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    rememberToken(textOfField(event.currentTarget as HTMLFormElement, 'token').trim());
    void queries.invalidateQueries();
  };
  return (
    <form class="panel narrow" onSubmit={submit}>
      <h1>Authentication required</h1>
      <p>{hasToken() ? detail : "Enter the value of the broker's admin.token setting."}</p>
      <label class="field">
        Token
        <input name="token" type="password" autocomplete="current-password" required autofocus />
      </label>
      <button class="primary">Sign in</button>
    </form>
  );
}
