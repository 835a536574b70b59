/**
 * Transactional ids that have been in use for so long that the epochs of their producers run out in a moment: what it
 * takes to see that new producer ids follow, whatever happens then. Their state is written into the coordinators' log,
 * which every broker reads when it starts again.
 */
import { routeTo } from '@tidelog/client';
import { TransactionsCore } from '@tidelog/coordinator';
import { coordinatorPartition, type SeededRandom } from '@tidelog/core';
import { InitProducerId } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { inSyncEverywhere } from '../faults/loss-budget.ts';
import { Application } from './application.ts';
import { statePartitions, stateTopic } from './state-topic.ts';
import { transactionTimeoutMs } from './transaction-settings.ts';

export interface WearOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly ids: readonly string[];
  /** Of the machine from which it is done. */
  readonly number: number;
}

const lastEpoch = 32_766;
/** Clients must not write to internal topics, but for this one. */
const clientId = '__admin_client';
const lookEveryMs = 100;

/** Begins; the answer says whether it is done. The topic is there. */
export function wearIds(options: WearOptions): () => boolean {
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
    config: { maxTimeoutMs: 0, idExpirationMs: 0, abortIntervalMs: 0, expiryIntervalMs: 0 },
    writeMarkers: () => undefined,
    clockLeadMs: () => 0,
  });
  const wall = kafka.cluster.world.clock.wall();
  for (const transactionalId of ids) {
    // One that nobody else will be given.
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

/** One broker after the other, so that nothing is lost. */
function restart(cluster: SimCluster, index: number, onDone: () => void): void {
  cluster.scheduler.after(lookEveryMs, undefined, 'restart', () => {
    const isWhole = cluster.upNodes.length === cluster.nodes.length && inSyncEverywhere(cluster);
    if (!isWhole) return restart(cluster, index, onDone);
    const node = cluster.nodes[index];
    if (node === undefined) return onDone();
    node.kill();
    node.start();
    restart(cluster, index + 1, onDone);
  });
}
