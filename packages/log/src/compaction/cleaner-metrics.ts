/** The log cleaner's metrics, named after Kafka's MBeans in their Prometheus form. */
import type { Counter, Labels, Metrics } from '@tidelog/base';
import type { CleaningResult } from './log-cleaning.ts';

export interface CleanerMetricSources {
  /** Returns the number of uncleanable logs per log directory. */
  uncleanable(): Iterable<readonly [Labels, number]>;
  /** Returns the time since the cleaner last finished checking all logs. */
  sinceLastRunMs(): number;
}

export interface CleaningStats {
  readonly result: CleaningResult;
  readonly tookMs: number;
}

const directoryLabel = ['logDirectory'];

export class CleanerMetrics {
  maxDirtyRatio = 0;
  maxOverdueMs = 0;
  readonly #bytesRead: Counter;
  readonly #bytesWritten: Counter;
  readonly #cleanings: Counter;
  #last: CleaningStats | undefined;

  constructor(metrics: Metrics, facts: CleanerMetricSources) {
    const gauge = (name: string, help: string, read: () => number): void => metrics.gaugeOf({ name, help }, read);
    metrics.gaugeOf(
      {
        name: 'kafka_log_logcleanermanager_uncleanable_partitions_count',
        help: 'Number of compacted logs that the cleaner skips because they are corrupt',
        labels: directoryLabel,
      },
      () => facts.uncleanable(),
    );
    gauge(
      'kafka_log_logcleanermanager_max_dirty_percent',
      'Highest dirty ratio of any compacted log at the last cleaner run, in percent',
      () => Math.round(this.maxDirtyRatio * 100),
    );
    gauge(
      'kafka_log_logcleanermanager_time_since_last_run_ms',
      'Milliseconds since the cleaner last checked all logs',
      () => Math.round(facts.sinceLastRunMs()),
    );
    gauge('kafka_log_logcleaner_cleaner_recopy_percent', 'Percentage of bytes that the last cleaning retained', () =>
      this.#last === undefined ? 0 : recopyPercent(this.#last.result),
    );
    gauge('kafka_log_logcleaner_max_clean_time_secs', 'Duration of the last cleaning, in seconds', () =>
      this.#last === undefined ? 0 : this.#last.tookMs / 1000,
    );
    gauge(
      'kafka_log_logcleaner_max_buffer_utilization_percent',
      'Utilization of the deduplication buffer in the last cleaning, in percent',
      () => Math.round((this.#last?.result.bufferUtilization ?? 0) * 100),
    );
    gauge(
      'kafka_log_logcleaner_max_compaction_delay_secs',
      'Largest delay beyond max.compaction.lag.ms at the last cleaner run, in seconds',
      () => this.maxOverdueMs / 1000,
    );
    this.#bytesRead = metrics.counter({
      name: 'kafka_log_logcleaner_bytes_read_total',
      help: 'Bytes read by the log cleaner',
    });
    this.#bytesWritten = metrics.counter({
      name: 'kafka_log_logcleaner_bytes_written_total',
      help: 'Bytes written by the log cleaner',
    });
    this.#cleanings = metrics.counter({
      name: 'kafka_log_logcleaner_cleanings_total',
      help: 'Number of completed log cleanings',
    });
  }

  onBytes({ bytesRead, bytesWritten }: { readonly bytesRead: number; readonly bytesWritten: number }): void {
    this.#bytesRead.add(bytesRead);
    this.#bytesWritten.add(bytesWritten);
  }

  onCleaned(figures: CleaningStats): void {
    this.#last = figures;
    this.#cleanings.add(1);
  }
}

function recopyPercent({ bytesBefore, bytesAfter }: CleaningResult): number {
  return bytesBefore === 0 ? 0 : Math.round((bytesAfter / bytesBefore) * 100);
}
