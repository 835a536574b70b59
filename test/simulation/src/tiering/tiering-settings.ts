/** The node settings of a run with tiering. Intervals that default to an hour take seconds. */
import type { Millis } from '@tidelog/base';

export const tailIntervalMs: Millis = 2000;
export const historyMs: Millis = 10_000;
const collectionDelayMs: Millis = 5000;

export function tieringProperties(localRetentionBytes: number): Readonly<Record<string, string>> {
  return {
    // The simulated world replaces the store that the URL names.
    'remote.storage.url': 's3://simulation/cluster',
    'remote.segment.max.age.ms': '8000',
    'remote.compacted.upload.interval.ms': '15000',
    'remote.tail.interval.ms': String(tailIntervalMs),
    'remote.history.ms': String(historyMs),
    'remote.gc.delay.ms': String(collectionDelayMs),
    'log.local.retention.bytes': String(localRetentionBytes),
    'log.retention.check.interval.ms': '3000',
    'log.segment.delete.delay.ms': '1000',
  };
}
