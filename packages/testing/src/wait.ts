/** Waits for a condition of the cluster. A timeout explains what the brokers saw. */
import { NodeTimers } from '@tidelog/base';
import type { ClusterRuntime } from './cluster-runtime.ts';

export interface Wait<Result> {
  /** Completes the sentence "timed out waiting for ...". */
  readonly what: string;
  /** Returns undefined until the condition holds. */
  readonly check: () => Result | undefined | Promise<Result | undefined>;
  /** Returns lines that describe the subject of the wait. */
  readonly explain?: () => Promise<readonly string[]>;
  readonly timeoutMs?: number | undefined;
  /** The condition is checked as soon as this promise resolves. It must hold by then. */
  readonly wakeUp?: Promise<void>;
}

/** The limit for the kit's own operations, which only fail to complete if the test has broken the cluster. */
const operationTimeoutMs = 60_000;
/** Changes that no client causes, such as elections and session timeouts, are noticed within this time. */
const recheckMs = 20;
/** Just below the default test timeout of vitest and jest, which would otherwise hide the explanation. */
const warnAfterMs = 4000;
const timers = new NodeTimers();

export async function waitUntil<Result>(runtime: ClusterRuntime, wait: Wait<Result>): Promise<Result> {
  const { what, timeoutMs = operationTimeoutMs } = wait;
  const startedAt = runtime.time.monotonic();
  const { generation } = runtime;
  const throwIfEnded = (): void => {
    if (runtime.isClosed) throw new Error(`the cluster was closed while waiting for ${what}`);
    if (runtime.generation !== generation) throw new Error(`the cluster was reset while waiting for ${what}`);
  };
  let hasWarned = false;
  for (;;) {
    throwIfEnded();
    const result = await runtime.unlessInterrupted(wait.check);
    throwIfEnded();
    if (result !== undefined) return result;
    const waitedMs = runtime.time.monotonic() - startedAt;
    if (waitedMs >= timeoutMs)
      throw new Error(`timed out after ${timeoutMs} ms waiting for ${await explain(runtime, wait)}`);
    if (waitedMs >= warnAfterMs && !hasWarned) {
      hasWarned = true;
      console.warn(`@tidelog/testing is still waiting for ${await explain(runtime, wait)}`);
    }
    await nextActivity(runtime, wait);
  }
}

/** Waits for a request of the kit's own client, and explains a delay like any other wait. */
export async function waitForRequest(runtime: ClusterRuntime, what: string, request: Promise<unknown>): Promise<void> {
  let isSettled = false;
  const wakeUp = Promise.allSettled([request]).then(() => void (isSettled = true));
  await waitUntil(runtime, { what, wakeUp, check: () => isSettled || undefined });
  await request;
}

async function nextActivity({ activity }: ClusterRuntime, { wakeUp }: Wait<unknown>): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  void wakeUp?.then(resolve);
  const timer = timers.after(recheckMs, resolve);
  const unsubscribe = activity.subscribe(() => timers.endOfTurn(resolve));
  await promise;
  timer.cancel();
  unsubscribe();
}

async function explain(runtime: ClusterRuntime, wait: Wait<unknown>): Promise<string> {
  const { activity, nodes, bootstrap, interceptors } = runtime;
  const clients = activity.describeClients();
  return [
    wait.what,
    ...((await runtime.unlessInterrupted(() => wait.explain?.())) ?? []),
    ...section(
      'Brokers that are not serving',
      nodes.flatMap((node) => node.problem ?? []),
    ),
    ...(clients.length === 0 ? [`No client has sent a request. Do the clients connect to ${bootstrap}?`] : []),
    ...section('Clients', clients),
    ...section('Active interceptions', interceptors.describe()),
    ...section('Latest errors', activity.describeErrors()),
  ].join('\n');
}

/** Formats a heading with indented lines. Returns nothing if there are no lines. */
export function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${heading}:`, ...lines.map((line) => `  ${line}`)];
}
