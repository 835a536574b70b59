import { expect, test } from 'vitest';
import { readableMetrics } from '../testing/readable-metrics.ts';
import { AcknowledgeType } from './core/acknowledgements.ts';
import { ShareMetrics } from './share-metrics.ts';

test('the metrics report each share-partition, and count acknowledged records by type', () => {
  const metrics = readableMetrics();
  const counts = { acquired: 1, waiting: 20, archiving: 300, lockTimeouts: 4, isReadAheadStopped: true };
  const stats = { groupId: 'g', topic: 't', partition: 7, startOffset: 0, deadLetterError: undefined, ...counts };
  const shareMetrics = new ShareMetrics(metrics, { stats: () => [stats] });
  shareMetrics.onAcknowledged([{ firstOffset: 5, lastOffset: 9, type: AcknowledgeType.RELEASE }]);
  const expected = {
    tidelog_share_partition_acquired_records: 1,
    tidelog_share_partition_waiting_records: 20,
    tidelog_share_partition_archiving_records: 300,
    tidelog_share_partition_read_ahead_stopped: 1,
    kafka_server_sharepartitionmetrics_inflightmessagecount: 321,
    kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total: 4,
  };
  for (const [name, value] of Object.entries(expected)) {
    expect(metrics.read(name), name).toEqual([[{ group: 'g', topic: 't', partition: '7' }, value]]);
  }
  const acknowledged = metrics.read('kafka_server_sharegroupmetrics_recordacknowledgements_total');
  expect(acknowledged).toContainEqual([{ acktype: 'Release' }, 5]);
});
