/**
 * Applies IncrementalAlterConfigs (KIP-339) and the legacy AlterConfigs, which replaces all configs of a resource. The
 * changes to each resource are atomic.
 */
import { ConfigResourceType } from '@tidelog/config';
import type { MetadataRecord } from '@tidelog/metadata';
import {
  ErrorCode,
  type AlterConfigs,
  type IncrementalAlterConfigs,
  type Rejection,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { ConfigOperation, planConfigChanges, type ConfigChange, type ConfigResource } from '../config-changes.ts';
import type { DecisionContext, SteppedDecision } from '../decision.ts';
import { duplicatesOf, mapEach } from '../lists.ts';
import { checkListElements } from '../metadata-limits.ts';
import { planChange, topicsOf } from '../partition-changes.ts';
import { rejection } from '../rejection.ts';
import { minInSyncReplicas, minInSyncReplicasKey } from '../topics/topic-settings.ts';

export type AlterConfigsResponse = ResponseInputOf<typeof AlterConfigs>;

interface ResourceChanges extends ConfigResource {
  readonly configs: readonly ConfigChange[];
}

interface AlterOptions {
  readonly replace: boolean;
  readonly validateOnly: boolean;
}

export function* decideIncrementalAlterConfigs(
  context: DecisionContext,
  { resources, validateOnly }: RequestOf<typeof IncrementalAlterConfigs>,
): SteppedDecision<AlterConfigsResponse> {
  return yield* decide(context, resources, { replace: false, validateOnly });
}

export function* decideAlterConfigs(
  context: DecisionContext,
  { resources, validateOnly }: RequestOf<typeof AlterConfigs>,
): SteppedDecision<AlterConfigsResponse> {
  const changes = yield* mapEach(resources, ({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    configs: configs.map(({ name, value }) => ({ name, value, configOperation: ConfigOperation.SET })),
  }));
  return yield* decide(context, changes, { replace: true, validateOnly });
}

/** Builds a response with the same error for every resource. */
export function rejectedResources(resources: readonly ConfigResource[], error: Rejection): AlterConfigsResponse {
  const responses = resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, ...error }));
  return { responses };
}

function* decide(
  context: DecisionContext,
  resources: readonly ResourceChanges[],
  { replace, validateOnly }: AlterOptions,
): SteppedDecision<AlterConfigsResponse> {
  const tooLarge = checkListElements(resources);
  if (tooLarge !== undefined) return { records: [], response: rejectedResources(resources, tooLarge) };
  const keyOf = ({ resourceType, resourceName }: ConfigResource): string => `${resourceType}:${resourceName}`;
  const duplicates = duplicatesOf(resources.map(keyOf));
  const records: MetadataRecord[] = [];
  const responses = yield* mapEach(resources, (resource): AlterConfigsResponse['responses'][number] => {
    const { resourceType, resourceName, configs } = resource;
    const planned = duplicates.has(keyOf(resource))
      ? rejection(ErrorCode.INVALID_REQUEST, 'Each resource must appear at most once.')
      : planConfigChanges(context, resource, configs, { replace });
    if ('errorCode' in planned) return { resourceType, resourceName, ...planned };
    if (!validateOnly) {
      records.push(...planned);
      noteExplicitMinIsr(context, resource);
    }
    return { resourceType, resourceName, errorCode: ErrorCode.NONE, errorMessage: null };
  });
  return { records: [...records, ...consequences(context, records)], response: { responses } };
}

/** The value can equal the one that the controller has chosen, so the metadata does not show that it is explicit. */
function noteExplicitMinIsr({ image, sessions }: DecisionContext, resource: ResourceChanges): void {
  const { resourceType, resourceName, configs } = resource;
  if (resourceType !== ConfigResourceType.TOPIC || !configs.some(({ name }) => name === minInSyncReplicasKey)) return;
  const topic = image.topics.get(resourceName);
  if (topic !== undefined) sessions.earlyTopics.onMinIsrSet(topic.id);
}

/**
 * Returns the partition changes caused by a new min.insync.replicas. A partition's ELR is cleared if its ISR now meets
 * the minimum.
 */
function consequences(context: DecisionContext, changes: readonly MetadataRecord[]): readonly MetadataRecord[] {
  const { TOPIC, BROKER } = ConfigResourceType;
  const topics = new Map<string, string | null>();
  let clusterDefault: { readonly value: string | null } | undefined;
  for (const change of changes) {
    if (change.type !== 'config' || change.name !== minInSyncReplicasKey) continue;
    if (change.resourceType === TOPIC) topics.set(change.resourceName, change.value);
    if (change.resourceType === BROKER && change.resourceName === '') clusterDefault = change;
  }
  if (topics.size === 0 && clusterDefault === undefined) return [];
  return planMinInSyncReplicas(context, { topics, ...(clusterDefault === undefined ? {} : { clusterDefault }) });
}

interface MinInSyncReplicasChange {
  /** The new topic-level values by topic name. Null means that the override is deleted. */
  readonly topics: ReadonlyMap<string, string | null>;
  readonly clusterDefault?: { readonly value: string | null };
}

/**
 * Updates partitions after min.insync.replicas changes. If an ISR now meets the minimum, the leader can commit records
 * that the eligible leader replicas lack, so the ELR is cleared (KIP-966). A reassignment that was waiting for a larger
 * ISR may also complete.
 */
function planMinInSyncReplicas(context: DecisionContext, change: MinInSyncReplicasChange): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const { eligible, reassigning } = context.index;
  for (const topic of topicsOf(context, new Set([...eligible.topics(), ...reassigning.topics()]))) {
    const value = valueAfter(context, change, topic.name);
    if (value === minInSyncReplicas(context, topic.name)) continue;
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.elr.length === 0 && partition.removingReplicas.length === 0) continue;
      const record = planChange(context, { topic, partitionId, partition, minInSyncReplicas: value });
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

function valueAfter({ image, settings }: DecisionContext, change: MinInSyncReplicasChange, topic: string): number {
  const { topics, clusterDefault } = change;
  const { configs } = image;
  const own = topics.has(topic) ? topics.get(topic) : configs.topic(topic).get(minInSyncReplicasKey);
  const cluster =
    clusterDefault === undefined ? configs.clusterDefault().get(minInSyncReplicasKey) : clusterDefault.value;
  return Number(own ?? cluster ?? settings.staticValues[minInSyncReplicasKey]);
}
