/** Runs the scenario of client-history.conformance.ts against Apache Kafka. */
import { describe, test } from 'vitest';
import { checkClientHistory, historySettings } from '../client-history/history-run.ts';
import { startKafka } from '../support/kafka-cluster.ts';
import { requireTools } from '../support/requirements.ts';

describe('Apache Kafka', requireTools('kafka', 'kcat'), () => {
  test('the client and the drop-in lose, repeat and reorder no write under faults', async () => {
    await using cluster = await startKafka(2, historySettings);
    await checkClientHistory(cluster, { seed: 2, records: 6000 });
  });
});
