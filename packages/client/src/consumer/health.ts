/** What keeps a consumer from reading, for a health check: it goes on trying, so nothing else would say so. */
import type { Millis } from '@tidelog/core';
import type { PartitionBuffer } from './partition-buffer.ts';

export interface ConsumerHealth {
  readonly isHealthy: boolean;
  /** A sentence for each thing that is wrong now. */
  readonly problems: readonly string[];
}

export interface Vitals {
  readonly now: Millis;
  readonly failure: unknown;
  readonly feeds: readonly PartitionBuffer[];
  /** When its coordinator last answered; undefined without a group, or before it was asked. */
  readonly group: { readonly id: string; readonly heardAt: Millis } | undefined;
  /** When it began to look for a broker; undefined when it has found one. */
  readonly searchingSince: Millis | undefined;
  /** Topics that it waits for, as they are not there. */
  readonly missing: readonly string[];
}

/** Brokers answer a fetch within half a second, and a heartbeat comes every few seconds. */
const silenceMs: Millis = 10_000;

export function healthOf({ now, failure, feeds, group, searchingSince, missing }: Vitals): ConsumerHealth {
  const problems: string[] = [];
  const secondsSince = (time: Millis): number => Math.round((now - time) / 1000);
  if (failure !== undefined) {
    problems.push(`It has ended: ${messageOf(failure)}`);
  } else if (searchingSince !== undefined && now - searchingSince > silenceMs) {
    problems.push(
      `No broker has answered for ${secondsSince(searchingSince)} s: does the cluster run at that address?`,
    );
  } else if (group !== undefined && now - group.heardAt > silenceMs) {
    problems.push(`The coordinator of group ${group.id} has not answered for ${secondsSince(group.heardAt)} s`);
  }
  for (const name of missing) problems.push(`There is no topic ${name}: it waits until there is`);
  for (const { name, heardAt, isReadable, bufferedBytes } of feeds) {
    // What has messages left or is paused need not be asked for.
    if (!isReadable || bufferedBytes > 0 || now - heardAt <= silenceMs) continue;
    problems.push(`No broker has answered for ${name} for ${secondsSince(heardAt)} s`);
  }
  return { isHealthy: problems.length === 0, problems };
}

const messageOf = (failure: unknown): string => (failure instanceof Error ? failure.message : String(failure));
