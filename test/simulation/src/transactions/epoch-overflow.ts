/**
 * Tests the switch to a new producer ID when the producer epoch overflows. To start transactional IDs near the maximum
 * epoch, this module writes their state directly to __transaction_state. It then restarts the brokers, so that they
 * load that state.
 */
import { routeTo } from '@tidelog/client';
import { testSettings } from '@tidelog/config/testing';
import { TransactionsCore } from '@tidelog/coordinator';
import { coordinatorPartition, type SeededRandom } from '@tidelog/base';
import { expiryClockAt } from '@tidelog/log';
import { InitProducerId } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { inSyncEverywhere } from '../faults/loss-budget.ts';
import { Application } from '../workload/application.ts';
import { statePartitions, stateTopic } from './state-topic.ts';
import { transactionTimeoutMs } from './transaction-settings.ts';

export interface AgingOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly ids: readonly string[];
  /** The host number of the client that writes the state. */
  readonly number: number;
}

const lastEpoch = 32_766;
/** The only client ID that may produce to internal topics. */
const clientId = '__admin_client';
const pollIntervalMs = 100;

/** Starts writing the state. The returned function reports whether that is done. __transaction_state must exist. */
export function ageTransactionalIds(options: AgingOptions): () => boolean {
  const { cluster, random, number } = options;
  let isDone = false;
  const application = new Application({ cluster, random, name: clientId, number });
  const write = (): Promise<void> => writeStates(application, options.ids);
  application.run(write, (error) => {
    if (error !== undefined) throw error;
    restart(cluster, 0, () => (isDone = true));
  });
  return () => isDone;
}

async function writeStates({ kafka, random }: Application, ids: readonly string[]): Promise<void> {
  const producer = kafka.producer();
  const core = new TransactionsCore({
    settings: testSettings(),
    writeMarkers: () => undefined,
    expiryClock: () => expiryClockAt(wall),
  });
  const wall = kafka.cluster.world.clock.wall();
  for (const transactionalId of ids) {
    // Allocate a real producer ID, so that no other producer gets it.
    const { producerId } = await kafka.cluster.request(routeTo.anyBroker, InitProducerId, {
      transactionalId: null,
      transactionTimeoutMs,
    });
    const state = {
      producerId,
      producerEpoch: lastEpoch - random.below(6),
      previousProducerId: -1,
      nextProducerId: -1,
      timeoutMs: transactionTimeoutMs,
      status: 'Empty',
      partitions: new Map(),
      startedAt: -1,
      timeoutAt: Infinity,
      updatedAt: wall,
      clientVersion: 0,
    } as const;
    const partition = coordinatorPartition(transactionalId, statePartitions);
    await producer.send(stateTopic, { partition, ...core.encode({ transactionalId, value: state }) });
  }
}

/** Performs a rolling restart, waiting for full ISRs before each broker. */
function restart(cluster: SimCluster, index: number, onDone: () => void): void {
  cluster.scheduler.after(pollIntervalMs, undefined, 'restart', () => {
    const isRecovered = cluster.upNodes.length === cluster.nodes.length && inSyncEverywhere(cluster);
    if (!isRecovered) return restart(cluster, index, onDone);
    const node = cluster.nodes[index];
    if (node === undefined) return onDone();
    node.kill();
    node.start();
    restart(cluster, index + 1, onDone);
  });
}
