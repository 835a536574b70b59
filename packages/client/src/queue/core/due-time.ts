/** Validates a delay and converts it to its wire format. */
import type { Millis } from '@tidelog/base';
import { KafkaError } from '../../kafka-error.ts';

/** When a job becomes due. Set at most one of the fields. */
export interface Delay {
  /** The delay from now, in milliseconds. */
  readonly delayMs?: Millis | undefined;
  /** The due time, as a date or in milliseconds since the Unix epoch. A time in the past means now. */
  readonly at?: Date | number | undefined;
}

/** Half the range of a `Date`, so that the current time plus a delay is still a valid date. */
const maxDelayMs: Millis = 4.32e15;

export function isDelay(value: unknown): value is Millis {
  return typeof value === 'number' && value >= 0 && value <= maxDelayMs;
}

/** Throws INVALID_ARGUMENT for a delay that is negative, infinite or not a number, or for an invalid date. */
export function checkDelay({ delayMs, at }: Delay): void {
  const invalid = (text: string): KafkaError => new KafkaError('INVALID_ARGUMENT', text);
  if (delayMs !== undefined && at !== undefined) throw invalid('Set either delayMs or at, not both');
  if (delayMs !== undefined && !isDelay(delayMs))
    throw invalid(`Invalid delayMs ${String(delayMs)}: expected a finite number of at least 0`);
  if (at !== undefined && !isDelay(typeof at === 'object' && at !== null ? Math.max(0, Number(at)) : at))
    throw invalid(`Invalid at ${String(at)}: expected a valid Date, or milliseconds since the Unix epoch`);
}

/** Returns both fields in whole milliseconds, with 0 for the one that is not set. */
export function wireDelayOf({ delayMs = 0, at = 0 }: Delay): { readonly delayMs: Millis; readonly at: Millis } {
  return { delayMs: Math.ceil(delayMs), at: Math.max(0, Math.ceil(Number(at))) };
}
