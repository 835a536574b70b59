/** The shape of a row in the tables of `many-callers.long.ts`. */
import type { Kafka, KafkaErrorCode } from '@tidelog/client';

export interface Setting {
  readonly kafka: Kafka;
  /** A name that no topic, queue, group or user has yet. */
  readonly name: string;
  readonly callers: number;
  /** False if the calls must find their resource missing. Otherwise the row creates it, and the broker restarts. */
  readonly exists: boolean;
  /** All callers share one signal, as those of a service share its shutdown signal. It never aborts. */
  readonly options: { readonly signal: AbortSignal };
}

export interface Calls {
  /** Makes one caller's call, and checks its result. */
  readonly call: (index: number) => unknown;
  /** The documented errors that the calls may have in this setting. */
  readonly errors?: readonly KafkaErrorCode[];
  /** Checks the effect of all calls. */
  readonly verify?: () => Promise<void>;
}

export interface Row {
  readonly callers: number;
  readonly prepare: (setting: Setting) => Calls | Promise<Calls>;
}

/** Requires a row for each method of a class, apart from the omitted ones. */
export type Table<Class, Omitted extends keyof Class = never> = {
  readonly [
    Name in Exclude<keyof Class, Omitted | symbol> as Class[Name] extends (...args: never[]) => unknown ? Name : never
  ]: Row;
};

/** A call that a service could make for each record, job or customer. */
export const perRecord = (prepare: Row['prepare']): Row => ({ callers: 50_000, prepare });
export const occasional = (prepare: Row['prepare']): Row => ({ callers: 200, prepare });

export const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
