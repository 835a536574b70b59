/**
 * Orders one client's replacements of each job, because the retry of a lost request could otherwise undo a later one.
 * A job has one replacement in flight. Of the calls that wait to replace only that job, just the latest is sent.
 */
import type { World } from '@tidelog/base';
import { bindCallbacks } from '../async-context.ts';
import { within, type RetryDeadline } from '../cluster/retry-deadline.ts';
import type { AddedJob } from './results.ts';

type Result = Promise<AddedJob[]>;

interface WaitingCall {
  readonly replace: () => Result;
  /** Ends the wait with the result of this call's request, or of the request that has superseded it. */
  readonly onResult: (result: Result) => void;
}

export class ReplacementOrder {
  readonly #world: World;
  /** By key, resolves when all pending replacements of that job have ended. */
  readonly #ended = new Map<string, Promise<unknown>>();
  /** By key, the job's last group of calls, if they replace no other job and none has been sent. */
  readonly #joinable = new Map<string, Set<WaitingCall>>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Each key identifies a queue and a job ID. */
  async run(keys: readonly string[], deadline: RetryDeadline, replace: () => Result): Result {
    const earlier = new Set(keys.flatMap((key) => this.#ended.get(key) ?? []));
    if (earlier.size === 0) return await this.#register(keys, replace());
    const waited = Promise.withResolvers<{ readonly result: Result }>();
    const call = bindCallbacks({ replace, onResult: (result: Result) => waited.resolve({ result }) });
    const group = this.#groupFor(keys, earlier);
    group.add(call);
    const limited = within(this.#world, deadline.remainingMs, waited.promise).catch(() => {
      throw deadline.timedOut('Waiting for another replacement of the job');
    });
    try {
      const { result } = await deadline.until(limited);
      return await result;
    } finally {
      group.delete(call);
      // This cancels the timer of a call that has left early.
      call.onResult(Promise.resolve([]));
    }
  }

  #groupFor(keys: readonly string[], earlier: ReadonlySet<Promise<unknown>>): Set<WaitingCall> {
    const onlyKey = keys.length === 1 ? keys[0] : undefined;
    const joinable = onlyKey === undefined ? undefined : this.#joinable.get(onlyKey);
    if (joinable !== undefined) return joinable;

    const group = new Set<WaitingCall>();
    const sent = Promise.all(earlier).then(() => {
      if (onlyKey !== undefined && this.#joinable.get(onlyKey) === group) this.#joinable.delete(onlyKey);
      return sendLatest(group);
    });
    void this.#register(keys, sent);
    for (const key of keys) this.#joinable.delete(key);
    if (onlyKey !== undefined) this.#joinable.set(onlyKey, group);
    return group;
  }

  /** Makes later replacements of the jobs wait for `work`. */
  #register<T>(keys: readonly string[], work: Promise<T>): Promise<T> {
    const forget = (): void => {
      for (const key of keys) if (this.#ended.get(key) === ended) this.#ended.delete(key);
    };
    const ended = work.then(forget, forget);
    for (const key of keys) this.#ended.set(key, ended);
    return work;
  }
}

/** Sends the latest call that still waits. If it fails, for example by its own signal, the one before it follows. */
async function sendLatest(group: ReadonlySet<WaitingCall>): Promise<void> {
  const calls = [...group];
  for (let call = calls.pop(); call !== undefined; call = calls.pop()) {
    if (!group.has(call)) continue;
    const result = call.replace();
    call.onResult(result);
    const [{ status }] = await Promise.allSettled([result]);
    if (status === 'rejected') continue;
    for (const superseded of calls) superseded.onResult(result);
    return;
  }
}
