/** The HTTP client for the admin API. Failed requests throw `ProblemError`. */
import type { Problem } from '../../api/problem.ts';
import { instanceHeader } from '../../core/conditions.ts';

export class ProblemError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.detail);
    this.problem = problem;
  }
}

const tokenKey = 'tidelog-token';

/** Stores the token until the tab is closed, or removes it. */
export function storeToken(token: string | undefined): void {
  if (token === undefined) sessionStorage.removeItem(tokenKey);
  else sessionStorage.setItem(tokenKey, token);
}

export function hasToken(): boolean {
  return sessionStorage.getItem(tokenKey) !== null;
}

let instance: string | undefined;

/** Identifies the server of the latest response. It changes when the broker restarts. */
export const latestInstance = (): string | undefined => instance;

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

export async function fetchJson<T>(path: string, init: ApiRequest = {}): Promise<T> {
  return (await (await request(path, init)).json()) as T;
}

/** Returns the raw response, which streaming endpoints need. */
export async function request(path: string, question: ApiRequest = {}): Promise<Response> {
  const { method = 'GET', body, signal } = question;
  const token = sessionStorage.getItem(tokenKey);
  const headers = {
    ...(body !== undefined && { 'content-type': 'application/json' }),
    ...(token !== null && { authorization: `Bearer ${token}` }),
    ...question.headers,
  };
  const options = {
    method,
    headers,
    ...(body !== undefined && { body: JSON.stringify(body) }),
    ...(signal && { signal }),
  };
  const response = await fetch(`api${path}`, options).catch((error: unknown) => {
    if ((error as Error).name !== 'TimeoutError') signal?.throwIfAborted();
    throw new ProblemError(unreachable(error instanceof Error ? error.message : 'UNREACHABLE'));
  });
  instance = response.headers.get(instanceHeader) ?? instance;
  if (response.ok) return response;
  const problem = (await response.json().catch(() => undefined)) as Partial<Problem> | null | undefined;
  if (problem?.status === response.status && typeof problem.detail === 'string')
    throw new ProblemError(problem as Problem);
  const { status, statusText: title } = response;
  // A reverse proxy responds like this if it gets no response from the broker.
  if ([502, 503, 504].includes(status)) throw new ProblemError(unreachable(`HTTP ${status}`));
  throw new ProblemError({ title, status, detail: 'The broker returned an invalid response.' });
}

function unreachable(title: string): Problem {
  const detail = 'Cannot reach the broker that serves this console. Check your network, and that it is running.';
  return { title, status: 0, detail };
}

export function problemOf(error: unknown): Problem {
  if (error instanceof ProblemError) return error.problem;
  return { title: 'INTERNAL', status: 0, detail: error instanceof Error ? error.message : String(error) };
}

/** Builds a URL path and encodes each segment, because names can contain any character. */
export function pathOf(...parts: readonly (string | number)[]): string {
  return parts.map((part) => `/${encodeURIComponent(part)}`).join('');
}
