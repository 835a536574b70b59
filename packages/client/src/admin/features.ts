/** The levels of the cluster's features (KIP-584). All that are changed at once change together, or none does. */
import { ApiVersions, UpdateFeatures, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { brokerTimeout, resultsOf, type AdminOptions } from './items.ts';

export interface Feature {
  /** In force; 0 is off. */
  readonly level: number;
  /** What the broker that was asked can do. */
  readonly lowest: number;
  readonly highest: number;
  /** Of the metadata that says what is in force: the same for all, and higher after each change. */
  readonly epoch: number;
}

export interface UpdateFeaturesOptions extends AdminOptions {
  /** Levels may only be raised unless this says otherwise. `unsafe` also lowers them where metadata is lost by it. */
  readonly downgrade?: 'safe' | 'unsafe' | undefined;
  /** Only finds out whether it would succeed. */
  readonly validateOnly?: boolean | undefined;
}

const upgrade = 1;
const downgrades = { safe: 2, unsafe: 3 } as const;

export async function describeFeatures(cluster: Cluster, options: AdminOptions): Promise<Record<string, Feature>> {
  const answer = await askWhoKnows(cluster, options);
  const levels = new Map(answer.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  return Object.fromEntries(
    answer.supportedFeatures.map(({ name, minVersion: lowest, maxVersion: highest }) => {
      return [name, { level: levels.get(name) ?? 0, lowest, highest, epoch: answer.finalizedFeaturesEpoch }];
    }),
  );
}

/** A broker that has just started answers ApiVersions before it has read which levels are in force. */
async function askWhoKnows(cluster: Cluster, options: AdminOptions): Promise<ResponseOf<typeof ApiVersions>> {
  const software = { clientSoftwareName: 'tidelog-client', clientSoftwareVersion: '0.1.0' };
  const patience = cluster.retryDeadline(options);
  for (;;) {
    const answer = await cluster.request(routeTo.anyBroker, ApiVersions, software, {
      ...options,
      timeoutMs: patience.remainingMs,
    });
    throwIfError('Cannot describe the features', answer.errorCode);
    if (answer.finalizedFeaturesEpoch >= 0 || answer.supportedFeatures.length === 0) return answer;
    patience.recordFailure(new Error('the broker has not read the metadata yet'));
    if (!(await patience.backOff())) throw patience.timedOut('Describing the features');
    // Only a broker that has read it says who the others are, and the one that answered last is asked next.
    await cluster.connect({ ...options, timeoutMs: patience.remainingMs });
  }
}

export async function updateFeatures(
  cluster: Cluster,
  levels: Readonly<Record<string, number>>,
  { downgrade, validateOnly = false, ...options }: UpdateFeaturesOptions,
): Promise<void> {
  const upgradeType = downgrade === undefined ? upgrade : downgrades[downgrade];
  const featureUpdates = Object.entries(levels).map(([feature, maxVersionLevel]) => {
    return { feature, maxVersionLevel, upgradeType };
  });
  const request = { featureUpdates, validateOnly, timeoutMs: brokerTimeout(options) };
  const answer = await cluster.request(routeTo.controller, UpdateFeatures, request, options);
  throwIfError('No feature was changed', answer.errorCode, answer.errorMessage);
  // Until version 1 each had an answer of its own.
  resultsOf(
    'Cannot change feature',
    answer.results.map(({ feature: name, ...outcome }) => ({ name, ...outcome, result: undefined })),
  );
}
