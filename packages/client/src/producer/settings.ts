/** Validates producer options and applies their defaults. */
import type { Millis } from '@tidelog/base';
import type { Codec } from '@tidelog/protocol';
import { checkOptions, type OptionNames } from '../check-options.ts';
import { KafkaError } from '../kafka-error.ts';
import type { HeadersInput } from '../message-headers.ts';
import type { AccumulatorSettings } from './core/accumulator.ts';
import type { Partitioner, ProducerOptions } from './options.ts';

export interface ProducerSettings extends AccumulatorSettings {
  /** The wire value of acks: -1 means all. */
  readonly acks: -1 | 0 | 1;
  readonly isIdempotent: boolean;
  readonly allowDeniedProducerId: boolean;
  readonly allowAutoTopicCreation: boolean;
  readonly transactionalId: string | null;
  readonly transactionTimeoutMs: Millis;
  readonly deliveryTimeoutMs: Millis;
  readonly retryTimeoutMs: Millis | undefined;
  readonly closeTimeoutMs: Millis | undefined;
  readonly partitioner: Partitioner | undefined;
  readonly headers: (() => HeadersInput) | undefined;
}

const optionNames: OptionNames<ProducerOptions> = {
  acks: true,
  idempotent: true,
  allowDeniedProducerId: true,
  transactionalId: true,
  transactionTimeoutMs: true,
  compression: true,
  lingerMs: true,
  batchBytes: true,
  maxRequestBytes: true,
  maxInFlight: true,
  maxBufferedBytes: true,
  deliveryTimeoutMs: true,
  retryTimeoutMs: true,
  closeTimeoutMs: true,
  allowAutoTopicCreation: true,
  partitioner: true,
  headers: true,
};
const codecs: readonly Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
/**
 * The maximum number of in-flight requests for an idempotent producer. A broker remembers only the last five batches
 * per producer, so with more in flight it could fail to detect a duplicate.
 */
const maxIdempotentInFlight = 5;

/** Returns the validated settings. Throws INVALID_ARGUMENT for an invalid option. */
export function settingsOf(options: ProducerOptions): ProducerSettings {
  checkOptions('producer', options, optionNames);
  const { acks = 'all', compression = 'none', partitioner, closeTimeoutMs } = options;
  const isIdempotent = options.idempotent ?? acks === 'all';
  if (isIdempotent && acks !== 'all') throw invalid("an idempotent producer requires acks 'all'");
  const { transactionalId = null, transactionTimeoutMs = 60_000 } = options;
  if (transactionalId !== null && !isIdempotent) throw invalid('transactions require an idempotent producer');
  if (!['all', 0, 1].includes(acks)) throw invalid(`acks must be 'all', 1 or 0, got ${String(acks)}`);
  if (!codecs.includes(compression))
    throw invalid(`compression must be one of ${codecs.join(', ')}, got ${compression}`);
  const maxInFlight = atLeast(1, 'maxInFlight', options.maxInFlight ?? maxIdempotentInFlight);
  if (isIdempotent && maxInFlight > maxIdempotentInFlight)
    throw invalid(`maxInFlight must be at most ${maxIdempotentInFlight} for an idempotent producer`);
  const maxRequestBytes = atLeast(1, 'maxRequestBytes', options.maxRequestBytes ?? 1_048_576);
  // Without idempotence, a batch above a topic's max.message.bytes stalls the pipeline, or is lost with acks=0.
  const defaultBatchBytes = Math.min(isIdempotent ? 524_288 : 65_536, maxRequestBytes);
  return {
    acks: acks === 'all' ? -1 : acks,
    isIdempotent,
    allowDeniedProducerId: options.allowDeniedProducerId ?? false,
    allowAutoTopicCreation: options.allowAutoTopicCreation ?? true,
    transactionalId,
    transactionTimeoutMs: atLeast(1, 'transactionTimeoutMs', transactionTimeoutMs),
    closeTimeoutMs: closeTimeoutMs === undefined ? undefined : atLeast(0, 'closeTimeoutMs', closeTimeoutMs),
    partitioner,
    headers: options.headers,
    codec: compression,
    maxInFlight,
    batchBytes: atLeast(1, 'batchBytes', options.batchBytes ?? defaultBatchBytes),
    baseBatchBytes: options.batchBytes ?? 65_536,
    lingerMs: atLeast(0, 'lingerMs', options.lingerMs ?? 0),
    maxRequestBytes,
    maxBufferedBytes: atLeast(1, 'maxBufferedBytes', options.maxBufferedBytes ?? 33_554_432),
    deliveryTimeoutMs: atLeast(1, 'deliveryTimeoutMs', options.deliveryTimeoutMs ?? 120_000),
    retryTimeoutMs: options.retryTimeoutMs,
  };
}

function atLeast(least: number, name: string, value: number): number {
  if (!(value >= least)) throw invalid(`${name} must be at least ${least}, got ${value}`);
  return value;
}

function invalid(text: string): KafkaError {
  return new KafkaError('INVALID_ARGUMENT', `Invalid producer options: ${text}`);
}
