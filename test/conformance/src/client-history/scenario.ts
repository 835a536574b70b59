/** What the producers and consumers of a run share. */
import { Kafka } from '@tidelog/client';
import { silentLogger, type Random } from '@tidelog/base';
import { Kafka as DropIn, logLevel } from '@tidelog/kafkajs';

export const dataTopic = 'data';
export const partitionCount = 3;
/** The topic's max.message.bytes. */
export const maxMessageBytes = 20_000;
export const transactionTimeoutMs = 10_000;
const requestTimeoutMs = 2500;

/** One application. Its name is also its client ID and transactional ID. */
export interface Participant {
  readonly name: string;
  readonly brokers: string[];
  readonly random: Random;
  /** Aborts when fault injection and writing end. */
  readonly healed: AbortSignal;
}

export function openClient({ name: clientId, brokers }: Participant): Kafka {
  return new Kafka({ brokers, clientId, requestTimeoutMs, logger: silentLogger });
}

export function openDropIn({ name: clientId, brokers }: Participant): DropIn {
  const retry = { initialRetryTime: 50, maxRetryTime: 500, retries: 8 };
  return new DropIn({ brokers, clientId, retry, requestTimeout: requestTimeoutMs, logLevel: logLevel.NOTHING });
}

/** Returns a record's value without its padding. */
export function nameOf(value: Buffer | null): string {
  return String(value).split(' ', 1).join('');
}
