/** Sends the requests that change the cluster. Each applies only to the state that was shown, and at most once. */
import { useContext, useRef } from 'preact/hooks';
import { expectedHeader, idempotencyHeader, instanceHeader, unknownOutcome } from '../../core/conditions.ts';
import { fetchJson, latestInstance, ProblemError, problemOf, type ApiRequest } from './api-client.ts';
import { ChangeScope } from './change-scope.ts';
import { useAction, type Action } from './use-action.ts';

export interface ChangeRequest extends Pick<ApiRequest, 'body' | 'signal'> {
  readonly method: NonNullable<ApiRequest['method']>;
  readonly path: string;
  /** The state that the form has shown. The API rejects the change if it differs. */
  readonly expected?: Readonly<Record<string, unknown>> | undefined;
  /** True if the cluster itself prevents a duplicate, so that a retry is safe on any broker. */
  readonly isRepeatable?: boolean;
}

/** Without a time limit, a paused broker would keep a dialog open permanently. */
const timeoutMs = 60_000;

/** `crypto.randomUUID` requires HTTPS. */
const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** Returns a function whose retries have the same idempotency key, until one succeeds. */
export function useSender(): <Outcome>(change: ChangeRequest) => Promise<Outcome> {
  const key = useRef<string>(undefined);
  /** The server that may have applied an attempt without a response. */
  const lostOn = useRef<string>(undefined);
  const scope = useContext(ChangeScope);
  return async <Outcome>(change: ChangeRequest): Promise<Outcome> => {
    const { path, method, body, expected, signal, isRepeatable = false } = change;
    const isInScope = scope !== undefined && `${path}/`.startsWith(`${scope.path}/`);
    const facts = JSON.stringify({ ...(isInScope && { topicId: scope.topicId }), ...expected });
    const headers = {
      [idempotencyHeader]: (key.current ??= newKey()),
      ...(lostOn.current !== undefined && !isRepeatable && { [instanceHeader]: lostOn.current }),
      // A header can have only ASCII characters.
      [expectedHeader]: facts.replaceAll(/[^ -~]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`),
    };
    const instance = latestInstance();
    const timeout = AbortSignal.timeout(timeoutMs);
    try {
      const outcome = await fetchJson<Outcome>(path, {
        method,
        body,
        headers,
        signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
      });
      key.current = undefined;
      lostOn.current = undefined;
      return outcome;
    } catch (error) {
      const { title, status } = problemOf(error);
      if (title === unknownOutcome) lostOn.current = undefined;
      else if (status === 0 || status >= 500) lostOn.current ??= instance;
      if (status !== 0) throw error;
      const detail =
        'No response from the broker, so the change may or may not have been applied. Check your network, and retry.';
      throw new ProblemError({ title: 'NO_RESPONSE', status: 0, detail });
    }
  };
}

export function useChange<Outcome, Input extends ChangeRequest = ChangeRequest>(
  onDone?: (outcome: Outcome, change: Input) => void,
): Action<Input, Outcome> {
  return useAction(useSender()<Outcome>, onDone);
}
