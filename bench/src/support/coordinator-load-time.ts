/** Measures the time from spawning a broker after a clean shutdown until its coordinator has loaded its log. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';

export async function coordinatorLoadMs(
  broker: NodeProcess,
  isServed: (connection: Connection) => Promise<boolean>,
): Promise<number> {
  const connection = connectTo(broker.port);
  const from = performance.now();
  broker.spawn();
  try {
    while (!(await isServed(connection))) {
      if (performance.now() - from > 120_000) throw new Error('the coordinator was not loaded within two minutes');
      await sleep(5);
    }
    return performance.now() - from;
  } finally {
    connection.close();
  }
}
