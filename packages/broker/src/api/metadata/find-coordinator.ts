/**
 * Handles FindCoordinator v0-6. It returns the leader of the internal topic partition that a group ID (key type 0),
 * transactional ID (key type 1) or share-partition (key type 2) hashes to. If the internal topic does not exist, the
 * handler creates it, and the client retries on COORDINATOR_NOT_AVAILABLE.
 *
 * If this broker is the coordinator and is still loading after a brief wait, the handler returns
 * COORDINATOR_NOT_AVAILABLE instead of this broker's address. All clients retry that error, whereas some clients fail
 * if they reach the coordinator and get COORDINATOR_LOAD_IN_PROGRESS.
 */
import { isCoordinatorKey, shareVersionOf } from '@tidelog/coordinator';
import { coordinatorPartition, getOrCreate, sleep, type Millis, type World } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, FindCoordinator } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import { addressOf, leaderFor, type NodeAddress } from '../../cluster-view.ts';
import type { TopicCreation, TopicSpec } from '../../topics/topic-creation.ts';
import { mapInSteps } from '../../requests/map-in-steps.ts';

export interface FindCoordinatorDeps {
  readonly world: Pick<World, 'timers'>;
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly authorizer: Authorizer;
  readonly topicCreation: TopicCreation;
  /** The coordinators indexed by key type. */
  readonly coordinators: readonly CoordinatorKind[];
}

export interface CoordinatorKind {
  /** The internal topic that stores the coordinator's state. */
  readonly topic: TopicSpec;
  /** Returns true if this broker is the coordinator for the given partition of `topic` and has finished loading it. */
  readonly serves: (partition: number) => boolean;
}

interface CoordinatorQuery {
  readonly key: string;
  readonly keyType: number;
  /**
   * Waits briefly for the local coordinator to load a partition, and resolves with true if it has. Keys in the same
   * partition share one wait.
   */
  readonly isServed: (partition: number) => Promise<boolean>;
}

interface Found {
  readonly error: ErrorCode;
  readonly message: string | null;
  readonly node: NodeAddress | undefined;
}

const groupType = 0;
const shareType = 2;
const shareTypeSince = 6;
/** How long a request waits for the local coordinator to load, and how often it polls. */
const loadWaitMs: Millis = 1000;
const loadPollMs: Millis = 5;

export const findCoordinator = handler(FindCoordinator, [0, 6], async (deps: FindCoordinatorDeps, request, context) => {
  const keys = context.apiVersion >= 4 ? [...new Set(request.coordinatorKeys)] : [request.key];
  const loading = new Map<number, Promise<boolean>>();
  const isServed = (partition: number): Promise<boolean> =>
    getOrCreate(loading, partition, () => awaitLocalCoordinator(deps, request.keyType, partition));
  const found = await mapInSteps(context, keys, (key) =>
    find(deps, { key, keyType: request.keyType, isServed }, context),
  );
  if (context.apiVersion < 4) {
    const { error, message, node } = found[0] ?? failed(ErrorCode.INVALID_REQUEST, null);
    return { errorCode: error, errorMessage: message, ...addressFields(node) };
  }
  const coordinators = found.map(({ error, message, node }, i) => {
    return { key: keys[i] ?? '', errorCode: error, errorMessage: message, ...addressFields(node) };
  });
  return { coordinators };
});

async function find(
  deps: FindCoordinatorDeps,
  { key, keyType, isServed }: CoordinatorQuery,
  context: RequestContext,
): Promise<Found> {
  const spec = deps.coordinators[keyType]?.topic;
  if (spec === undefined) return failed(ErrorCode.INVALID_REQUEST, `Unsupported coordinator key type ${keyType}.`);
  const rejection =
    keyType === shareType ? checkShareKey(deps, key, context) : checkAccess(deps, { key, keyType }, context);
  if (rejection !== undefined) return rejection;
  if (keyType === groupType) prepareShareGroup(deps, key);
  const created = await deps.topicCreation.ensure(spec);
  const image = deps.image();
  const topic = image.topics.get(spec.name);
  if (topic === undefined) {
    const hint =
      created === ErrorCode.INVALID_REPLICATION_FACTOR
        ? ': its replication factor exceeds the number of available brokers'
        : '';
    return failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, `The internal topic ${spec.name} does not exist yet${hint}.`);
  }
  const partitionId = coordinatorPartition(key, topic.partitions.size);
  const partition = topic.partitions.get(partitionId);
  const leader = partition && leaderFor(image, partition, context.listenerName);
  const node = leader && addressOf(image.cluster.broker(leader.leaderId), context.listenerName);
  if (node === undefined)
    return failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The coordinator partition has no leader.');
  if (node.nodeId === deps.nodeId && !(await isServed(partitionId))) {
    return failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The coordinator is still loading.');
  }
  return { error: ErrorCode.NONE, message: null, node };
}

/**
 * The request does not state the group's type, but its configuration can. The first share group then waits for one
 * creation of both internal topics, instead of two in sequence.
 */
function prepareShareGroup({ image, coordinators, topicCreation }: FindCoordinatorDeps, groupId: string): void {
  const spec = coordinators[shareType]?.topic;
  const isShareGroup = [...image().configs.group(groupId).keys()].some((key) => key.startsWith('share.'));
  if (spec !== undefined && isShareGroup && shareVersionOf(image()) > 0) void topicCreation.ensure(spec);
}

function checkAccess(
  deps: FindCoordinatorDeps,
  { key, keyType }: Pick<CoordinatorQuery, 'key' | 'keyType'>,
  context: RequestContext,
): Found | undefined {
  const type = keyType === groupType ? 'GROUP' : 'TRANSACTIONAL_ID';
  if (deps.authorizer.allowsAll || deps.authorizer.authorize(context, 'DESCRIBE', { type, name: key }))
    return undefined;
  return failed(ErrorCode[`${type}_AUTHORIZATION_FAILED`], null);
}

function checkShareKey(deps: FindCoordinatorDeps, key: string, context: RequestContext): Found | undefined {
  if (!deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource)) {
    return failed(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null);
  }
  if (context.apiVersion < shareTypeSince || !isCoordinatorKey(key)) {
    const expected = `FindCoordinator v${shareTypeSince} and a key of the form groupId:topicId:partition`;
    return failed(ErrorCode.INVALID_REQUEST, `The share coordinator requires ${expected}.`);
  }
  if (shareVersionOf(deps.image()) > 0) return undefined;
  return failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'Share groups are disabled because share.version is 0.');
}

async function awaitLocalCoordinator(deps: FindCoordinatorDeps, keyType: number, partition: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < loadWaitMs; waitedMs += loadPollMs) {
    if (deps.coordinators[keyType]?.serves(partition) === true) return true;
    await sleep(deps.world, loadPollMs);
  }
  return false;
}

function failed(error: ErrorCode, message: string | null): Found {
  return { error, message, node: undefined };
}

function addressFields(node: NodeAddress | undefined): { nodeId: number; host: string; port: number } {
  return { nodeId: node?.nodeId ?? -1, host: node?.host ?? '', port: node?.port ?? -1 };
}
