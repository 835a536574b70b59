/** Waits for a condition of the cluster. A timeout explains what the brokers saw. */
import { escapeLine } from '@tidelog/base/terminal-escapes';
import { NodeTimers } from '@tidelog/base';
import type { ClusterRuntime } from '../cluster-runtime.ts';
import type { TestNode } from '../test-node.ts';

export interface Wait<Result> {
  /** Completes the sentence "timed out waiting for ...". */
  readonly what: string;
  /** Returns undefined until the condition holds. */
  readonly check: () => Result | undefined | Promise<Result | undefined>;
  /** Returns lines that describe the subject of the wait. */
  readonly explain?: () => Promise<readonly string[]>;
  /** Defaults to the cluster's `operationTimeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Decides whether a long wait prints its explanation before the timeout. By default, it does. */
  readonly shouldWarn?: () => boolean;
  /** The condition is checked as soon as this promise resolves. It must hold by then. */
  readonly wakeUp?: Promise<void>;
}

/** Changes that no client causes, such as elections and session timeouts, are noticed within this time. */
const recheckMs = 20;
/** Just below the default test timeout of vitest and jest, which would otherwise hide the explanation. */
const warnAfterMs = 4000;
const timers = new NodeTimers();

export async function waitUntil<Result>(runtime: ClusterRuntime, wait: Wait<Result>): Promise<Result> {
  const { what, timeoutMs = runtime.operationTimeoutMs, shouldWarn = () => true } = wait;
  const startedAt = runtime.time.monotonic();
  const { generation } = runtime;
  const throwIfEnded = (): void => {
    if (runtime.isClosed) throw new Error(`the cluster was closed while waiting for ${what}`);
    if (runtime.generation !== generation) throw new Error(`the cluster was reset while waiting for ${what}`);
  };
  let hasWarned = false;
  let checking: Promise<Result | undefined> | undefined;
  for (;;) {
    throwIfEnded();
    checking ??= runtime.unlessInterrupted(wait.check);
    const checked = await unlessStalled(checking);
    throwIfEnded();
    if (checked?.result !== undefined) return checked.result;
    if (checked !== undefined) checking = undefined;
    const waitedMs = runtime.time.monotonic() - startedAt;
    if (waitedMs >= timeoutMs) {
      const hint = wait.timeoutMs === undefined ? '\nIf this machine is only slow, raise operationTimeoutMs.' : '';
      throw new Error(`timed out after ${timeoutMs} ms waiting for ${await explain(runtime, wait)}${hint}`);
    }
    if (waitedMs >= warnAfterMs && !hasWarned && shouldWarn()) {
      hasWarned = true;
      console.warn(`@tidelog/testing is still waiting for ${await explain(runtime, wait)}`);
    }
    await nextActivity(runtime, wait);
  }
}

/** Waits for a request of the kit's own client, and explains a delay like any other wait. */
export async function waitForRequest(runtime: ClusterRuntime, what: string, request: Promise<unknown>): Promise<void> {
  await waitUntil(runtime, { what, ...settlementOf(request) });
  await request;
}

/** Starts nodes. A busy machine also delays a start, so the wait warns only if one of the nodes has logged a cause. */
export async function startNodes(runtime: ClusterRuntime, nodes: readonly TestNode[]): Promise<void> {
  const started = Promise.all(nodes.map((node) => node.start()));
  const what = `${nodes.map(({ nodeId }) => `broker ${nodeId}`).join(', ')} to start`;
  const shouldWarn = (): boolean => nodes.some((node) => node.hasLoggedProblem);
  await waitForNodes(runtime, started, { what, shouldWarn });
}

export function stopNode(runtime: ClusterRuntime, node: TestNode): Promise<void> {
  return waitForNodes(runtime, node.stop(), { what: `broker ${node.nodeId} to stop` });
}

/** A close or a reset kills the nodes, which settles `change`. That outcome takes precedence over the wait's error. */
async function waitForNodes(
  runtime: ClusterRuntime,
  change: Promise<unknown>,
  wait: Pick<Wait<true>, 'what' | 'shouldWarn'>,
): Promise<void> {
  await Promise.race([change, waitUntil(runtime, { ...wait, ...settlementOf(change) })]);
  await change;
}

function settlementOf(promise: Promise<unknown>): Pick<Wait<true>, 'wakeUp' | 'check'> {
  let isSettled = false;
  const wakeUp = Promise.allSettled([promise]).then(() => void (isSettled = true));
  return { wakeUp, check: () => isSettled || undefined };
}

/** Returns undefined if `work` is still pending when a warning is due, so that it cannot suppress the timeout. */
async function unlessStalled<Result>(work: Promise<Result>): Promise<{ readonly result: Result } | undefined> {
  const { promise: stalled, resolve } = Promise.withResolvers<undefined>();
  const timer = timers.after(warnAfterMs, () => resolve(undefined));
  try {
    return await Promise.race([work.then((result) => ({ result })), stalled]);
  } finally {
    timer.cancel();
  }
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
  const details = await unlessStalled(runtime.unlessInterrupted(() => wait.explain?.()));
  const expectsClients = clients.length === 0 && runtime.brokers().length > 0;
  return [
    wait.what,
    ...(details?.result ?? []),
    ...section(
      'Brokers that are not serving',
      nodes.flatMap((node) => node.problem ?? []),
    ),
    ...(expectsClients ? [`No client has sent a request. Do the clients connect to ${bootstrap}?`] : []),
    ...section('Clients', clients),
    ...section('Active interceptions', interceptors.describe()),
    ...section('Latest errors', activity.describeErrors()),
  ].join('\n');
}

/** Formats a heading with indented lines. Returns nothing if there are no lines. */
export function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${heading}:`, ...lines.map((line) => `  ${escapeLine(line)}`)];
}
