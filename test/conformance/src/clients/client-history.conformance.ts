/** The drop-in uses real timers, so the simulator cannot run it. This test checks it under faults instead. */
import { test } from 'vitest';
import { checkClientHistory, historySettings } from '../client-history/history-run.ts';
import { requireTools } from '../support/requirements.ts';
import { scaled } from '../support/scale.ts';
import { startCluster } from '../support/start-cluster.ts';

test('the client and the drop-in lose, repeat and reorder no write under faults', requireTools('kcat'), async () => {
  await using cluster = await startCluster({ brokers: 2, settings: historySettings });
  await checkClientHistory(cluster, { seed: 1, records: scaled(3000, 10_000) });
});
