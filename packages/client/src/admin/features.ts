/** Describes and updates the cluster's feature levels (KIP-584). */
import { tidelogVersion } from '@tidelog/base';
import { ApiVersions, UpdateFeatures, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { asVoid, brokerTimeout, outcomeOf, unwrap, type AdminOptions } from './items.ts';

/** The finalized level and the supported range of one feature. */
export interface Feature {
  /** The finalized level. 0 means that the feature is disabled. */
  readonly level: number;
  /** The lowest level that the queried broker supports. */
  readonly lowest: number;
  /** The highest level that the queried broker supports. */
  readonly highest: number;
  /** The finalized features epoch. It is the same for all features and increases with each update. */
  readonly epoch: number;
}

/** Options for `Admin.updateFeatures`. */
export interface UpdateFeaturesOptions extends AdminOptions {
  /**
   * Allows levels to be lowered. `unsafe` also allows downgrades that lose metadata. By default, levels can only be
   * raised.
   */
  readonly downgrade?: 'safe' | 'unsafe' | undefined;
  /**
   * Validates the update without applying it.
   * @defaultValue `false`
   */
  readonly validateOnly?: boolean | undefined;
}

const upgrade = 1;
const downgrades = { safe: 2, unsafe: 3 } as const;

export async function describeFeatures(cluster: Cluster, options: AdminOptions): Promise<Record<string, Feature>> {
  const response = await requestFinalizedFeatures(cluster, options);
  const levels = new Map(response.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  return Object.fromEntries(
    response.supportedFeatures.map(({ name, minVersion: lowest, maxVersion: highest }) => {
      return [name, { level: levels.get(name) ?? 0, lowest, highest, epoch: response.finalizedFeaturesEpoch }];
    }),
  );
}

/**
 * Sends ApiVersions, and retries until the response has finalized features. A broker that has just started responds to
 * ApiVersions before it has loaded them.
 */
async function requestFinalizedFeatures(
  cluster: Cluster,
  options: AdminOptions,
): Promise<ResponseOf<typeof ApiVersions>> {
  const software = { clientSoftwareName: 'tidelog-client', clientSoftwareVersion: tidelogVersion };
  const deadline = cluster.retryDeadline(options);
  for (;;) {
    const response = await cluster.request(routeTo.anyBroker, ApiVersions, software, {
      ...options,
      timeoutMs: deadline.remainingMs,
    });
    throwIfError('Cannot describe the features', response.errorCode);
    if (response.finalizedFeaturesEpoch >= 0 || response.supportedFeatures.length === 0) return response;
    deadline.recordFailure(new Error('the broker has not loaded the cluster metadata yet'));
    if (!(await deadline.backOff())) throw deadline.timedOut('Describing the features');
    // Call `connect` so that the retry goes to a broker that has loaded the metadata. `connect` waits until such a
    // broker responds with the broker list, and the client sends its next request to the broker that responded last.
    await cluster.connect({ ...options, timeoutMs: deadline.remainingMs });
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
  const response = await cluster.request(routeTo.controller, UpdateFeatures, request, options);
  throwIfError('Cannot update the features (none was changed)', response.errorCode, response.errorMessage);
  // Up to version 1, the response has a result for each feature.
  const responses = response.results.map(({ feature: name, ...result }) => ({ name, ...result, result: undefined }));
  unwrap(outcomeOf('Cannot update feature', responses), asVoid);
}
