/** Recovers a quorum that has lost its majority from one node's metadata log (docs/operate/disaster-recovery.md). */
import { planRecovery, type RecoveryPlan } from '@tidelog/controller';
import { metadataTopic, must, silentLogger, zeroUuid } from '@tidelog/base';
import { encodeRecord } from '@tidelog/metadata';
import {
  inspectMetadataLog,
  recoverMetadataLog,
  supportedKraftVersions,
  type MetadataLogSummary,
  type QuorumVoter,
} from '@tidelog/raft';
import { controllerEndpoints } from '../controller-endpoints.ts';
import { readImage } from '../storage/read-image.ts';
import { readIdentity, StorageError } from '../storage/storage.ts';
import { metadataDirOf, withOfflineLogs, type OfflineNode } from './offline-storage.ts';

/** A voter that still has its disks. */
export interface KeptVoter {
  readonly nodeId: number;
  /** The voter's new address on the first controller listener, if it has changed. */
  readonly address?: { readonly host: string; readonly port: number };
}

export interface QuorumRecoveryOptions extends OfflineNode {
  /** The other voters that still have their disks. The rest count as lost, unless `isRestored` is set. */
  readonly keptVoters: readonly KeptVoter[];
  /** The nodes other than voters that have lost their disks. */
  readonly lostBrokers?: readonly number[];
  /** True if all nodes were restored from snapshots and this node has the most recent snapshot. */
  readonly isRestored: boolean;
}

export interface QuorumRecoveryPlan extends RecoveryPlan {
  /** The log before the recovery. */
  readonly log: MetadataLogSummary;
  readonly topicCount: number;
  /** The former voters that count as lost. Their partition replicas count as lost too. */
  readonly lostVoters: readonly number[];
  /** The new voter set of a dynamic quorum. Undefined for a static quorum. */
  readonly voters: readonly QuorumVoter[] | undefined;
}

/**
 * Returns what `recoverQuorum` would do. It only reads files, so the node may be running.
 * @throws {StorageError} If the node has no metadata or a kept voter or lost broker is invalid.
 */
export function planQuorumRecovery(options: QuorumRecoveryOptions): QuorumRecoveryPlan {
  const { world, config, keptVoters, lostBrokers = [], isRestored } = options;
  const { nodeId } = config;
  const directory = metadataDirOf(config);
  const log = world.disk.stat(directory) === undefined ? undefined : inspectMetadataLog(world, directory);
  if (log === undefined || log.endOffset === 0) throw noMetadata(directory);
  const former = formerVoterIds(options, log);
  for (const { nodeId: id, address } of keptVoters) {
    if (id !== nodeId && !former.includes(id)) {
      throw new StorageError(`node ${id} is not a voter: expected one of ${former.join(', ')}`);
    }
    if (address !== undefined && log.kraftVersion === 0) {
      throw new StorageError('the quorum is static: set the new addresses in controller.quorum.voters on every node');
    }
  }
  const isKept = (id: number): boolean => isRestored || id === nodeId || keptVoters.some((kept) => kept.nodeId === id);
  const lostVoters = former.filter((id) => !isKept(id));
  const image = readImage(world.disk, silentLogger, { directory });
  for (const id of lostBrokers) {
    if (image.cluster.broker(id) === undefined) throw new StorageError(`node ${id} is not a registered broker`);
    if (former.includes(id) && isKept(id)) throw new StorageError(`node ${id} cannot be both a kept voter and lost`);
  }
  return {
    ...planRecovery(
      image,
      { nodeId, lostBrokers: [...lostVoters, ...lostBrokers], isRestored },
      options.world.clock.wall(),
    ),
    log,
    lostVoters,
    topicCount: image.topics.size,
    voters:
      log.kraftVersion === 0
        ? undefined
        : newVoters(
            options,
            log.voters.filter(({ id }) => isKept(id)),
          ),
  };
}

/**
 * Makes this node's metadata log the authoritative one. Nothing is removed from the log.
 * @throws {StorageError} If the node is running or is not a controller, or as `planQuorumRecovery` does.
 */
export async function recoverQuorum(options: QuorumRecoveryOptions): Promise<QuorumRecoveryPlan> {
  const { world, config } = options;
  if (!config.isController) {
    throw new StorageError(
      `node ${config.nodeId} is not a controller: copy ${metadataDirOf(config)} to a controller and recover there`,
    );
  }
  return await withOfflineLogs(options, [config.metadataLogDir], async (store) => {
    const log = store.get(metadataTopic, 0);
    if (log === undefined) throw noMetadata(metadataDirOf(config));
    const plan = planQuorumRecovery(options);
    if (log.offline !== undefined || plan.log.endOffset < log.logEndOffset) {
      throw new StorageError(`${log.path} is corrupt at offset ${plan.log.endOffset}: recover from another node`);
    }
    const local = { id: config.nodeId, directoryId: log.directoryId };
    await recoverMetadataLog({ world, log, local, voters: plan.voters, records: plan.records.map(encodeRecord) });
    return plan;
  });
}

/**
 * Returns the IDs of the voters before the recovery. It also checks the log, because the operator may already have
 * removed the other voters from a static quorum's configuration.
 */
function formerVoterIds({ config: { quorum } }: OfflineNode, log: MetadataLogSummary): number[] {
  if (log.kraftVersion > 0) return log.voters.map(({ id }) => id);
  const configured = quorum.kind === 'static' ? quorum.voters.map(({ nodeId }) => nodeId) : [];
  return [...new Set([...configured, ...log.lastElectionVoterIds])].toSorted((a, b) => a - b);
}

function newVoters({ world, config, keptVoters }: QuorumRecoveryOptions, kept: readonly QuorumVoter[]): QuorumVoter[] {
  const local: QuorumVoter = {
    id: config.nodeId,
    directoryId: readIdentity(world.disk, config.metadataLogDir)?.directoryId ?? zeroUuid,
    endpoints: controllerEndpoints(config),
    kraftVersions: supportedKraftVersions,
  };
  const name = must(config.controllerListenerNames[0]);
  const voters = [local, ...kept.filter(({ id }) => id !== local.id)].map((voter) => {
    const address = keptVoters.find(({ nodeId }) => nodeId === voter.id)?.address;
    return address === undefined ? voter : { ...voter, endpoints: [{ name, ...address }] };
  });
  return voters.toSorted((a, b) => a.id - b.id);
}

function noMetadata(directory: string): StorageError {
  return new StorageError(`${directory} has no metadata: run the recovery on a node that still has its disk`);
}
