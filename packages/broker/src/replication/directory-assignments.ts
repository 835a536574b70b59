/**
 * Reports a replica's log directory to the controller when it differs from the one in the metadata (KIP-858), so that a
 * directory failure moves leadership for the right partitions. Assignments are batched and retried until the controller
 * accepts them.
 */
import { getOrCreate, type Logger, type Uuid, type World } from '@tidelog/base';
import { DirectoryId } from '@tidelog/metadata';
import { BatchSender, type ControllerChannel } from '@tidelog/net';
import { AssignReplicasToDirs, ErrorCode, errorName } from '@tidelog/protocol';

export interface DirectoryAssignment {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
}

export interface DirectoryAssignmentsDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly controller: ControllerChannel;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

const retryBackoffMs = 500;
/** While replicas keep being created, a pause between requests saves the controller many small commits. */
const lingerMs = 500;
/**
 * The maximum number of assignments per request. The controller writes them as one batch and cannot handle other
 * requests meanwhile.
 */
const assignmentsMax = 500;

export class DirectoryAssignments {
  readonly #deps: DirectoryAssignmentsDeps;
  readonly #sender: BatchSender<DirectoryAssignment>;

  constructor(deps: DirectoryAssignmentsDeps) {
    this.#deps = deps;
    this.#sender = new BatchSender({
      world: deps.world,
      maxItems: assignmentsMax,
      latestBy: ({ topicId, partition }) => `${topicId}:${partition}`,
      retryBackoffMs,
      lingerMs: (sent, queued) =>
        sent.length === assignmentsMax || [...queued].some(({ directoryId }) => isUnhealthyDirectoryId(directoryId))
          ? 0
          : lingerMs,
      send: (batch) => this.#send(batch),
    });
  }

  report(assignment: DirectoryAssignment): void {
    this.#sender.add(assignment);
  }

  close(): void {
    this.#sender.close();
  }

  /** Returns the assignments to retry. */
  async #send(batch: readonly DirectoryAssignment[]): Promise<readonly DirectoryAssignment[]> {
    const { logger, controller, nodeId, brokerEpoch } = this.#deps;
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), directories: groupByDirectory(batch) };
    const failure = await controller
      .send(AssignReplicasToDirs, request)
      .then(({ errorCode }) => (errorCode === ErrorCode.NONE ? undefined : errorName(errorCode)), String);
    if (failure === undefined) return [];
    logger.debug({ reason: failure, replicas: batch.length }, 'AssignReplicasToDirs failed; retrying');
    return batch;
  }
}

const unhealthyIds = new Set<Uuid | undefined>([
  DirectoryId.DEGRADED,
  DirectoryId.FULL,
  DirectoryId.LOST,
  DirectoryId.EMPTY,
]);

/**
 * Returns true for the reserved directory IDs that mark a replica as degraded, full, lost or empty. Reporting such an
 * ID is urgent. Until the controller receives it, the unhealthy replica may join the ISR and so complete a
 * reassignment, which would delete healthy replicas.
 */
export function isUnhealthyDirectoryId(directoryId: Uuid | undefined): boolean {
  return unhealthyIds.has(directoryId);
}

function groupByDirectory(assignments: readonly DirectoryAssignment[]): {
  id: Uuid;
  topics: { topicId: Uuid; partitions: { partitionIndex: number }[] }[];
}[] {
  const directories = new Map<Uuid, Map<Uuid, { partitionIndex: number }[]>>();
  for (const { directoryId, topicId, partition } of assignments) {
    const topics = getOrCreate(directories, directoryId, () => new Map());
    const partitions = getOrCreate(topics, topicId, () => []);
    partitions.push({ partitionIndex: partition });
  }
  return [...directories].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }));
}
