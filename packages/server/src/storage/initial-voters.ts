/**
 * Formats a node's storage. Besides `meta.properties`, the initial voters of a dynamic quorum get a bootstrap snapshot
 * that lists them (KIP-853; `kafka-storage format --standalone` and `--initial-controllers`). A controller that joins
 * later has no such snapshot and fetches the voter set from the leader.
 */
import type { Voter } from '@tidelog/config';
import { isLoopback, metadataTopic, randomUuid, syncAncestors, zeroUuid, type Uuid, type World } from '@tidelog/base';
import { formatMetadataDirectory, type FormatOptions } from '@tidelog/raft';
import type { NodeConfig } from '../config/node-config.ts';
import { controllerEndpoints } from '../controller-endpoints.ts';
import { formatStorage, readIdentity, StorageError, type OpenedStorage } from './storage.ts';

/** The initial voters of a new dynamic quorum. `none` applies to a joining node and to a static quorum. */
export type InitialVoters =
  | { readonly kind: 'none' }
  /** This node is the only voter. */
  | { readonly kind: 'standalone' }
  | { readonly kind: 'initialControllers'; readonly voters: readonly Voter[] };

export interface NodeFormatOptions {
  readonly world: World;
  readonly config: NodeConfig;
  readonly clusterId: string;
  readonly initialVoters: InitialVoters;
}

/** Formats all unformatted directories. The snapshot is written first, so a formatted node always knows its voters. */
export async function formatNode({
  world,
  config,
  clusterId,
  initialVoters,
}: NodeFormatOptions): Promise<OpenedStorage> {
  const { nodeId, metadataLogDir } = config;
  const { disk, random } = world;
  const directories = [...new Set([...config.logDirs, metadataLogDir])];
  const directoryIds = new Map<string, Uuid>();
  if (initialVoters.kind !== 'none' && readIdentity(disk, metadataLogDir) === undefined) {
    const { directoryId, voters } = votersOf(config, initialVoters, randomUuid(random));
    const metadataDir = `${metadataLogDir}/${metadataTopic}-0`;
    await formatMetadataDirectory({ world, metadataDir, voters, isDynamic: true, records: [] });
    directoryIds.set(metadataLogDir, directoryId);
  }
  const storage = formatStorage({ disk, random, nodeId, logDirs: directories, clusterId, directoryIds });
  for (const { path } of storage.identities) await syncAncestors(disk, path);
  return storage;
}

/**
 * Returns true if all quorum bootstrap servers are loopback addresses of this controller, as in Kafka's sample
 * server.properties. In that case there is no existing quorum to join.
 */
export function isOnlyController({ isController, quorum, controllerListeners }: NodeConfig): boolean {
  if (!isController || quorum.kind === 'static') return false;
  const isOwn = (port: number): boolean => controllerListeners.some((listener) => listener.port === port);
  return quorum.servers.every(({ host, port }) => isLoopback(host) && isOwn(port));
}

/** Returns true if this node is the only voter of a static quorum. Only then may it generate a cluster ID. */
export function isSoleStaticVoter({ nodeId, quorum }: NodeConfig): boolean {
  return quorum.kind === 'static' && quorum.voters.every((voter) => voter.nodeId === nodeId);
}

function votersOf(
  config: NodeConfig,
  initialVoters: Exclude<InitialVoters, { kind: 'none' }>,
  freshId: Uuid,
): { readonly directoryId: Uuid; readonly voters: FormatOptions['voters'] } {
  const { nodeId, controllerListenerNames } = config;
  if (config.quorum.kind === 'static') {
    throw new StorageError(
      'cannot set initial voters: controller.quorum.voters defines a static quorum. For a dynamic quorum, set ' +
        'controller.quorum.bootstrap.servers instead',
    );
  }
  if (!config.isController)
    throw new StorageError('only a controller can be an initial voter: add controller to process.roles');
  if (initialVoters.kind === 'standalone') {
    const voter = { id: nodeId, directoryId: freshId, endpoints: controllerEndpoints(config) };
    return { directoryId: freshId, voters: [voter] };
  }
  const own = initialVoters.voters.find((voter) => voter.nodeId === nodeId);
  if (own === undefined) throw new StorageError(`the initial controllers must include this node (node.id ${nodeId})`);
  const name = controllerListenerNames[0] ?? '';
  const voters = initialVoters.voters.map(({ nodeId: id, host, port, directoryId }) => {
    if (directoryId === zeroUuid)
      throw new StorageError(`initial controller ${id} has no directory ID: expected id@host:port:directoryId`);
    return { id, directoryId, endpoints: [{ name, host, port }] };
  });
  return { directoryId: own.directoryId, voters };
}
