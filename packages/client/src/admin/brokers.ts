/** Questions that each broker answers for itself. */
import type { Cluster } from '../cluster/cluster.ts';
import { eachAlone, type AdminOptions } from './items.ts';

export interface BrokersOptions extends AdminOptions {
  /** Their node.ids; default is all that serve now. */
  readonly brokers?: readonly number[] | undefined;
}

/** Answers by node.id. Rejects with ItemsFailedError, which has what the others said, unless all answer. */
export async function askBrokers<T>(
  cluster: Cluster,
  ask: (nodeId: number) => Promise<T>,
  { brokers, ...options }: BrokersOptions,
): Promise<Record<number, T>> {
  if (brokers === undefined) await cluster.connect(options);
  return await eachAlone(brokers ?? cluster.metadata.image.brokers.keys(), String, ask);
}
