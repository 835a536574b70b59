/**
 * Orders one client's replacements of each job, because the retry of a lost request could otherwise undo a later one.
 * A job has one replacement in flight. Of the calls that wait to replace only that job, just the latest is sent.
 */
import type { World } from '@tidelog/base';
import { within, type RetryDeadline } from '../cluster/retry-deadline.ts';
import type { AddedJob } from './results.ts';

type Replace = () => Promise<AddedJob[]>;

/** The calls that share one request. */
interface Step {
  /** The calls that still wait, in call order. */
  readonly calls: Set<Replace>;
  /** Resolves with the call that is sent, once the earlier steps have ended. */
  readonly chosen: Promise<Replace | undefined>;
  readonly result: Promise<AddedJob[]>;
}

export class ReplacementOrder {
  readonly #world: World;
  /** By key, resolves when all pending replacements of that job have ended. */
  readonly #ended = new Map<string, Promise<unknown>>();
  /** By key, the job's last step, if it replaces no other job and has not started. */
  readonly #joinable = new Map<string, Step>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Each key identifies a queue and a job ID. A superseded call has the outcome of the call that is sent. */
  async run(keys: readonly string[], deadline: RetryDeadline, replace: Replace): Promise<AddedJob[]> {
    const earlier = new Set(keys.flatMap((key) => this.#ended.get(key) ?? []));
    if (earlier.size === 0) return await this.#register(keys, replace());
    const step = this.#stepFor(keys, earlier);
    step.calls.add(replace);
    try {
      if ((await this.#until(deadline, step.chosen)) === replace) return await step.result;
      await this.#until(deadline, Promise.allSettled([step.result]));
      return await step.result;
    } finally {
      step.calls.delete(replace);
    }
  }

  #stepFor(keys: readonly string[], earlier: ReadonlySet<Promise<unknown>>): Step {
    const onlyKey = keys.length === 1 ? keys[0] : undefined;
    const joinable = onlyKey === undefined ? undefined : this.#joinable.get(onlyKey);
    if (joinable !== undefined) return joinable;

    const calls = new Set<Replace>();
    const chosen = Promise.all(earlier).then(() => {
      if (onlyKey !== undefined && this.#joinable.get(onlyKey)?.calls === calls) this.#joinable.delete(onlyKey);
      return [...calls].at(-1);
    });
    const sent = chosen.then((replace) => replace?.() ?? []);
    const step = { calls, chosen, result: this.#register(keys, sent) };
    for (const key of keys) this.#joinable.delete(key);
    if (onlyKey !== undefined) this.#joinable.set(onlyKey, step);
    return step;
  }

  /** Makes later replacements of the jobs wait for `result`. */
  #register(keys: readonly string[], result: Promise<AddedJob[]>): Promise<AddedJob[]> {
    const forget = (): void => {
      for (const key of keys) if (this.#ended.get(key) === ended) this.#ended.delete(key);
    };
    const ended = result.then(forget, forget);
    for (const key of keys) this.#ended.set(key, ended);
    return result;
  }

  /** `pending` must not reject. */
  #until<T>(deadline: RetryDeadline, pending: Promise<T>): Promise<T> {
    const limited = within(this.#world, deadline.remainingMs, pending).catch(() => {
      throw deadline.timedOut('Waiting for another replacement of the job');
    });
    return deadline.until(limited);
  }
}
