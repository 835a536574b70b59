/**
 * Consumer health checks. The consumer retries indefinitely instead of throwing, so these checks are the only way for
 * the application to notice problems such as an unreachable broker.
 */
import { errorMessage, type Millis } from '@tidelog/base';
import type { PartitionBuffer } from './partition-buffer.ts';

/** The result of `Consumer.health`. */
export interface ConsumerHealth {
  /** True if `problems` is empty. */
  readonly isHealthy: boolean;
  /**
   * One message per problem: a fatal error, an error that ended the last run, loop or stream, a stuck handler, a
   * handler, commit or dead letter that has not succeeded for 10 seconds, a deserializer that fails or hangs, a batch
   * or commit that `transform` retries, a transaction that it cannot begin, a partition whose state is being restored,
   * a missing topic, failing SASL authentication, 10 seconds without a broker response, or an open transaction that
   * has blocked a partition for 15 minutes.
   */
  readonly problems: readonly string[];
}

export interface HealthInputs {
  readonly now: Millis;
  readonly failure: unknown;
  readonly buffers: readonly PartitionBuffer[];
  /** The group and the time of its coordinator's last response. Undefined if the consumer has not started to join. */
  readonly group: { readonly id: string; readonly lastResponseAt: Millis } | undefined;
  /** When the consumer started fetching its initial metadata. Undefined once a broker has responded. */
  readonly searchingSince: Millis | undefined;
  /** The subscribed topics that do not exist. */
  readonly missing: readonly string[];
  /** The messages of the client's connections and of the consumer's `ProblemList`. */
  readonly overdue: readonly string[];
}

/**
 * The consumer is unhealthy after this long without a broker response. Fetches normally return within 500 ms, and
 * heartbeats within seconds.
 */
export const unresponsiveAfterMs: Millis = 10_000;
/** The default of transaction.max.timeout.ms. The coordinator aborts a transaction that is open for longer. */
export const maxTransactionMs: Millis = 900_000;
const maxReportedHandlers = 10;

export function healthOf(inputs: HealthInputs): ConsumerHealth {
  const { now, failure, buffers, group, searchingSince, missing, overdue } = inputs;
  const problems = overdue.slice(0, maxReportedHandlers);
  const secondsSince = (time: Millis): number => Math.round((now - time) / 1000);
  if (failure !== undefined) {
    problems.push(`The consumer has stopped: ${errorMessage(failure)}`);
  } else if (searchingSince !== undefined && now - searchingSince > unresponsiveAfterMs) {
    problems.push(`No response from any broker for ${secondsSince(searchingSince)} s: check the bootstrap addresses`);
  } else if (group !== undefined && now - group.lastResponseAt > unresponsiveAfterMs) {
    problems.push(`No response from the coordinator of group ${group.id} for ${secondsSince(group.lastResponseAt)} s`);
  }
  for (const name of missing) problems.push(`Topic ${name} does not exist; waiting for it to be created`);
  for (const { name, fetch, isReadable, bufferedBytes } of buffers) {
    const { lastResponseAt } = fetch;
    // A partition that is paused or has buffered records is not expected to be fetching.
    if (!isReadable || bufferedBytes > 0 || now - fetch.lastProgressAt <= unresponsiveAfterMs) continue;
    const cause = fetch.failure === undefined ? '' : ` (last error: ${fetch.failure.reason})`;
    problems.push(`No fetch response for ${name} for ${secondsSince(lastResponseAt)} s${cause}`);
  }
  return { isHealthy: problems.length === 0, problems };
}

/** Returns one message for each partition whose last stable offset has been blocked for longer than `limitMs`. */
export function blockedPartitions(buffers: readonly PartitionBuffer[], limitMs: Millis): string[] {
  return buffers.flatMap(({ name, isReadable, fetch: { endOffset, blockedMs } }) => {
    if (!isReadable || blockedMs <= limitMs) return [];
    return `An open transaction at offset ${endOffset} has blocked ${name} for ${Math.round(blockedMs / 1000)} s`;
  });
}
