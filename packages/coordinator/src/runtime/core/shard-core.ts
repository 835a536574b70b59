/**
 * The interface between the coordinator runtime and a coordinator: a pure state machine for one partition of the
 * coordinator's internal topic. It handles inputs (`step`), is rebuilt from the log (`load`) and can be rolled back
 * (`timeline`). The group and transaction coordinators each implement it.
 */
import type { Millis } from '@tidelog/base';
import type { ErrorCode } from '@tidelog/protocol';
import type { StepContext } from './step-context.ts';
import type { Timeline } from './timeline.ts';

export interface EncodedRecord {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export interface LoadedRecord {
  readonly offset: number;
  readonly key: Buffer;
  readonly value: Buffer | null;
  /** The producer ID if the record is part of a transaction, and -1 otherwise. */
  readonly producerId: number;
}

export interface ShardCore<Input, Rec> {
  /** Tracks every state change that must be rolled back if its append is rejected. */
  readonly timeline: Timeline;
  step(input: Input, ctx: StepContext<Rec>): void;
  /**
   * Called when the records before `ctx.settle(token)` commit or fail. On failure, the state is already rolled back.
   */
  appended(token: unknown, error: ErrorCode, ctx: StepContext<Rec>): void;
  /** Called when the time returned by `nextDeadline()` has passed. */
  tick(ctx: StepContext<Rec>): void;
  nextDeadline(): Millis;
  encode(record: Rec): EncodedRecord;
  /** Replays one log record while the shard loads. Unknown record types are skipped. */
  load(record: LoadedRecord): void;
  /** Replays a transaction marker while the shard loads. */
  loadMarker(marker: { readonly producerId: number; readonly isCommit: boolean }): void;
  /** Called when the whole log has been replayed and the shard starts serving requests. */
  loaded(ctx: StepContext<Rec>): void;
  /** Called after a rollback, so that the state machine can re-arm the timers of the restored state. */
  reverted(ctx: StepContext<Rec>): void;
  /** Called when the shard closes. Returns the pending requests, which the runtime fails with NOT_COORDINATOR. */
  unload(): Iterable<{ readonly id: number }>;
}
