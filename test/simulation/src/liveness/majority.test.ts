/** Interrupts two of three nodes at each step of a start and a shutdown. CI takes a sample of the steps. */
import { must as defined, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { endProcess, type Ending } from '../faults/interruptions.ts';
import { inSyncEverywhere } from '../faults/loss-budget.ts';
import { must, startWatches } from '../run-steps.ts';
import { Workload } from '../workload/workload.ts';
import { Majority } from './majority.ts';

const stride = process.env['TIDELOG_CONFORMANCE'] === 'all' ? 1 : 11;

test.each<{ during: 'start' | 'shutdown'; ending: Ending }>([
  { during: 'start', ending: 'SIGTERM' },
  { during: 'start', ending: 'SIGKILL' },
  { during: 'start', ending: 'power loss' },
  { during: 'shutdown', ending: 'SIGKILL' },
  { during: 'shutdown', ending: 'power loss' },
])('two nodes serve and report no loss after a $ending at any step of their $during', async ({ during, ending }) => {
  const random = new SeededRandom(1);
  const chosen = { brokers: 3, partitions: 1, loadClients: 1, flushBeforeAck: ending !== 'SIGTERM', overrides: {} };
  const settings = { ...pickSettings(random), ...withoutOptionalFeatures, ...chosen };
  const cluster = new SimCluster({ random, settings, onLine: () => undefined });
  const workload = new Workload(cluster, random);
  startWatches(cluster, undefined);
  for (const node of cluster.nodes) node.start();
  await must(cluster, 'the topic exists', workload.createTopics(), 60_000);
  workload.start();
  await must(cluster, 'records are acknowledged', workload.progress(), 60_000);
  workload.stopProducing();
  await must(
    cluster,
    'all replicas are in sync',
    () => workload.allAcknowledged() && inSyncEverywhere(cluster),
    60_000,
  );

  const dead = defined(cluster.nodes[2]);
  const majority = new Majority(cluster, dead, random);
  using _ = majority.watch();
  endProcess(dead, 'SIGKILL', random);
  let events = 0;
  let isInterrupted = true;
  while (isInterrupted) {
    const step = { after: /./, events };
    if (during === 'start') await majority.end(ending);
    isInterrupted = await (during === 'start'
      ? majority.interruptStart(step, ending)
      : majority.interruptShutdown(step, ending));
    const served = await majority.serve(() => true).catch((error: unknown) => cluster.fail(error));
    expect(cluster.violation, `after ${events} events:\n${cluster.violationState}`).toBeUndefined();
    expect(served).toHaveLength(1);
    events += stride;
  }
  expect(events).toBeGreaterThan(30);
});
