/** The panels of the dashboard for tiered storage and the backup. */
import type { Dashboard } from './dashboard.ts';

const metric = (name: string): string => `kafka_server_brokertopicmetrics_remote${name}{topic!=""}`;
const total = (name: string): string =>
  `sum(rate(kafka_server_brokertopicmetrics_remote${name}_total{topic=""}[$__rate_interval]))`;

export const remoteDashboard: Dashboard = {
  name: 'remote',
  title: 'Tidelog: tiered storage',
  stats: [
    {
      title: 'Backup checkpoint age',
      unit: 's',
      description: 'If all disks were lost now, a restore would lack at most the changes of this period.',
      redFrom: 60,
      // An isolated node does not learn of new backup checkpoints.
      queries: {
        seconds:
          'max(tidelog_remote_checkpoint_age_seconds ' +
          'unless on (instance) tidelog_health_findings{cause="no-quorum"} > 0)',
      },
    },
    {
      title: 'Prefix owned',
      description: 'Must be 1. A value of 0 means that a node may not write to the bucket.',
      mustBe: 1,
      queries: { owned: 'min(tidelog_remote_prefix_owned)' },
    },
    {
      title: 'Upload lag',
      unit: 'bytes',
      description: 'Sealed segments that are not in the bucket yet. Brokers cannot delete them from disk.',
      queries: { bytes: `sum(${metric('copylagbytes')})` },
    },
    {
      title: 'Remote size',
      unit: 'bytes',
      description: 'The size of all segments in the bucket.',
      queries: { bytes: `sum(${metric('logsizebytes')})` },
    },
  ],
  graphs: [
    {
      title: 'Backup checkpoint age',
      unit: 's',
      description: 'It normally stays below twice remote.tail.interval.ms, and rises steadily during an outage.',
      queries: { '{{instance}}': 'tidelog_remote_checkpoint_age_seconds' },
    },
    {
      title: 'Upload lag',
      unit: 'bytes',
      description: 'A growing lag means that the bucket is unavailable, or that uploads are slower than the producers.',
      queries: { '{{topic}}': `sum by (topic) (${metric('copylagbytes')})` },
    },
    {
      title: 'Size per tier',
      unit: 'bytes',
      description: 'The local size counts one replica per partition. Recent records are in both tiers.',
      queries: {
        local: 'sum(max by (topic, partition) (kafka_log_log_size))',
        remote: `sum(${metric('logsizebytes')})`,
      },
    },
    {
      title: 'Remote size by topic',
      unit: 'bytes',
      description: 'The size of each topic in the bucket.',
      queries: { '{{topic}}': `sum by (topic) (${metric('logsizebytes')})` },
    },
    {
      title: 'Bucket traffic',
      unit: 'Bps',
      description: 'Every record is uploaded twice: within seconds in a tail, and later in a segment.',
      queries: {
        segments: total('copybytes'),
        tails: 'sum(rate(tidelog_remote_tail_bytes_total[$__rate_interval]))',
        fetched: total('fetchbytes'),
      },
    },
    {
      title: 'Bucket requests',
      unit: 'cps',
      description: 'Requests per second, including retries.',
      queries: { '{{operation}}': 'sum by (operation) (rate(tidelog_remote_requests_total[$__rate_interval]))' },
    },
    {
      title: 'Failed bucket requests',
      unit: 'cps',
      description: 'Occasional failures are normal, and the node retries them.',
      queries: {
        '{{error}}': 'sum by (error) (rate(tidelog_remote_request_errors_total[$__rate_interval])) or 0 * max(up == 1)',
      },
    },
    {
      title: 'Bucket errors',
      unit: 'cps',
      description: 'Operations per second that failed despite retries. The log of the node has the cause.',
      queries: {
        uploads: total('copyerrors'),
        fetches: total('fetcherrors'),
        backup: 'sum(rate(tidelog_remote_backup_errors_total[$__rate_interval])) or 0 * max(up == 1)',
      },
    },
  ],
};
