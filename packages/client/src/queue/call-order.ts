/**
 * Orders one client's calls for each job or schedule. A call could otherwise overtake an earlier one that waits in the
 * `RequestWindow`, uses another connection or is retried.
 *
 * A call waits until the earlier calls for its keys have ended. Two rules keep a burst for one key from taking a round
 * trip per call:
 * - Of the consecutive calls that wait to overwrite only one job, due time or schedule, just the latest is sent.
 * - Other consecutive calls of one kind wait only until one has succeeded, which decides their results: further adds
 *   are duplicates, and further cancellations find no job.
 */
import { must, type Deadlines } from '@tidelog/base';
import { QueueAction } from '@tidelog/protocol';
import type { RetryDeadline } from '../cluster/retry-deadline.ts';
import { Fifo } from './core/fifo.ts';
import { WaitingCall } from './waiting-call.ts';

/** A number is a `QueueAction`. */
type CallKind = 'add' | 'replace' | number;

const overwritingKinds: ReadonlySet<CallKind> = new Set(['replace', QueueAction.RESCHEDULE, QueueAction.SCHEDULE]);

interface OrderedCall {
  readonly kind: CallKind;
  /** Each key identifies a job or a schedule, and its queue. */
  readonly keys: readonly string[];
  readonly deadline: RetryDeadline;
}

/** The calls for one key. */
interface Lane {
  readonly key: string;
  /** The kind and number of the calls in flight. */
  kind: CallKind;
  running: number;
  /** True if a call of that kind has succeeded since the kind changed. */
  isRepeating: boolean;
  waiting: Fifo<Step> | undefined;
}

/** A waiting call, or several overwriting calls of which the latest wins. */
interface Step {
  readonly kind: CallKind;
  readonly lanes: readonly Lane[];
  readonly calls: WaitingCall[];
  /** The calls that have not been withdrawn. It is 0 once the step has started. */
  pending: number;
  /** How many of the lanes are known to admit the step. They continue to, because the step is their first. */
  admitted: number;
}

export class CallOrder {
  readonly #deadlines: Deadlines;
  readonly #lanes = new Map<string, Lane>();

  constructor(deadlines: Deadlines) {
    this.#deadlines = deadlines;
  }

  /** Calls `send` when the earlier calls allow it, and synchronously if they do so now. `send` must not throw. */
  run<Result>({ kind, keys, deadline }: OrderedCall, send: () => Promise<Result>): Promise<Result> {
    deadline.signal?.throwIfAborted();
    const lanes = keys.map((key) => this.#laneOf(key, kind));
    const isFree = lanes.every((lane) => lane.waiting?.first === undefined && admits(lane, kind));
    if (isFree) return this.#occupy(lanes, kind, send);

    const step = joinableStep(lanes, kind) ?? enqueueStep(lanes, kind);
    const onWithdrawn = (): void => {
      if (--step.pending === 0) this.#advance(step.lanes);
    };
    const awaited = 'an earlier call with the same ID';
    const call = new WaitingCall({ deadlines: this.#deadlines, deadline, awaited, send, onWithdrawn });
    step.calls.push(call);
    step.pending++;
    return call.result;
  }

  #laneOf(key: string, kind: CallKind): Lane {
    let lane = this.#lanes.get(key);
    if (lane === undefined) {
      lane = { key, kind, running: 0, isRepeating: false, waiting: undefined };
      this.#lanes.set(key, lane);
    }
    return lane;
  }

  async #occupy<Result>(lanes: readonly Lane[], kind: CallKind, send: () => Promise<Result>): Promise<Result> {
    for (const lane of lanes) {
      lane.isRepeating &&= lane.kind === kind;
      lane.kind = kind;
      lane.running++;
    }
    try {
      const result = await send();
      for (const lane of lanes) lane.isRepeating = true;
      return result;
    } finally {
      for (const lane of lanes) lane.running--;
      this.#advance(lanes);
    }
  }

  /** Starts the steps that the lanes admit. A step that starts can make way in its other lanes too. */
  #advance(changed: readonly Lane[]): void {
    const lanes = [...changed];
    for (const lane of lanes) {
      const step = firstPending(lane);
      if (step === undefined) {
        if (lane.running === 0 && this.#lanes.get(lane.key) === lane) this.#lanes.delete(lane.key);
      } else if (isAdmitted(step)) {
        step.pending = 0;
        for (const each of step.lanes) lanes.push(each);
        // Each caller receives its own failure.
        this.#occupy(step.lanes, step.kind, () => sendLatest(step.calls)).catch(() => undefined);
      }
    }
  }
}

function admits(lane: Lane, kind: CallKind): boolean {
  return lane.running === 0 || (lane.isRepeating && lane.kind === kind && !overwritingKinds.has(kind));
}

/** Drops the steps that have started or were withdrawn, and returns the next one. */
function firstPending({ waiting }: Lane): Step | undefined {
  if (waiting === undefined) return undefined;
  while (waiting.first !== undefined && waiting.first.pending <= 0) waiting.dropFirst();
  return waiting.first;
}

function isAdmitted(step: Step): boolean {
  for (const { lanes, kind } = step; step.admitted < lanes.length; step.admitted++) {
    const lane = must(lanes[step.admitted]);
    if (firstPending(lane) !== step || !admits(lane, kind)) return false;
  }
  return true;
}

function joinableStep(lanes: readonly Lane[], kind: CallKind): Step | undefined {
  const last = lanes.length === 1 && overwritingKinds.has(kind) ? lanes[0]?.waiting?.last : undefined;
  return last?.kind === kind && last.lanes.length === 1 && last.pending > 0 ? last : undefined;
}

function enqueueStep(lanes: readonly Lane[], kind: CallKind): Step {
  const step: Step = { kind, lanes, calls: [], pending: 0, admitted: 0 };
  for (const lane of lanes) (lane.waiting ??= new Fifo()).push(step);
  return step;
}

/**
 * Sends the latest call that still waits. If it fails, for example by its own signal, the one before it follows.
 * Rejects if none succeeds.
 */
async function sendLatest(calls: WaitingCall[]): Promise<void> {
  let failure: unknown;
  for (let call = calls.pop(); call !== undefined; call = calls.pop()) {
    if (!call.isWaiting) continue;
    const [outcome] = await Promise.allSettled([call.start()]);
    if (outcome.status === 'fulfilled') {
      for (const superseded of calls) superseded.supersede(outcome.value);
      return;
    }
    failure = outcome.reason;
  }
  throw failure;
}
