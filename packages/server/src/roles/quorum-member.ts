/** Creates this node's Raft replica of the metadata log, with its storage and network transport. */
import { DiskError, metadataTopic, metadataTopicId, sleep } from '@tidelog/base';
import { defaultLogConfig, LogOfflineError, type LogStore } from '@tidelog/log';
import type { Connections } from '@tidelog/net';
import { Fetch, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { corruptMetadataError, createRaftNode, type RaftNode, type Transport, type TransportCall } from '@tidelog/raft';
import { raftConfig } from '../config/settings.ts';
import { controllerEndpoints } from '../controller-endpoints.ts';
import { raftTraffic, type Traffic } from '../links/counted-network.ts';
import type { NodeOptions, NodeParts } from '../node-parts.ts';

const diskFullRetryMs = 1000;

export async function createQuorumMember(
  parts: NodeOptions & Pick<NodeParts, 'config' | 'store' | 'directoryIdOf' | 'realClusterId' | 'connectionsFor'>,
): Promise<RaftNode> {
  const { world, logger, metrics, config, store, onFatal } = parts;
  const directoryId = parts.directoryIdOf(config.metadataLogDir);
  const { quorum } = config;
  const traffic = raftTraffic(metrics);
  const log = metadataLog(store, directoryId);
  if (log.offline?.position !== undefined) throw corruptMetadataError(log.path, log.offline.message);
  await log.filesSettled();
  const metadataDir = `${config.metadataLogDir}/${metadataTopic}-0`;
  try {
    // Restrict the directory to its owner, because the log and its snapshots contain SCRAM credentials and dynamic
    // passwords.
    world.disk.makePrivate(metadataDir);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    const fix = "make the node's user the owner of the directory";
    logger.warn({ err: error }, `cannot restrict access to ${metadataDir}, which contains credentials: ${fix}`);
  }
  return createRaftNode({
    world,
    logger,
    metrics,
    onFatal,
    directoryId,
    clusterId: parts.realClusterId,
    nodeId: config.nodeId,
    log,
    metadataDir,
    voters:
      quorum.kind === 'static'
        ? { kind: 'static', voters: quorum.voters.map(({ nodeId, host, port }) => ({ id: nodeId, host, port })) }
        : quorum,
    canBeVoter: config.isController,
    listenerName: config.controllerListenerNames[0] ?? '',
    listeners: controllerEndpoints(config),
    transport: new RaftTransport({
      longPolls: parts.connectionsFor('raft-fetch', { traffic }),
      others: parts.connectionsFor('raft', { traffic }),
      traffic,
    }),
    config: raftConfig(config),
    isHealingEnabled: () => config.settings.current['self.healing.enable'],
  });
}

/**
 * Opens or creates the metadata log. Its records are synced to disk before they are acknowledged. The log's own
 * retention is disabled, because Raft deletes old records after taking snapshots.
 */
function metadataLog(store: LogStore, directory: string): ReturnType<LogStore['create']> {
  const config = { ...defaultLogConfig, flushBeforeAck: true, retentionMs: -1, retentionBytes: -1 };
  const existing = store.get(metadataTopic, 0);
  if (existing === undefined) {
    return store.create({ topic: metadataTopic, topicId: metadataTopicId, partition: 0, config, directory });
  }
  existing.reconfigure(config);
  return existing;
}

/**
 * Syncs the metadata log, which Raft needs in order to start. A recovered log has files to write, so on a full disk
 * this waits for free space. The log reports each failed attempt.
 */
export async function syncMetadataLog({ world, store, signal }: NodeParts): Promise<void> {
  for (;;) {
    try {
      return await store.get(metadataTopic, 0)?.flush();
    } catch (error) {
      const isFull =
        error instanceof LogOfflineError && error.cause instanceof DiskError && error.cause.code === 'ENOSPC';
      if (!isFull || store.get(metadataTopic, 0)?.offline !== undefined) throw error;
    }
    await sleep(world, diskFullRetryMs);
    signal?.throwIfAborted();
  }
}

interface RaftTransportOptions {
  readonly longPolls: Connections;
  readonly others: Connections;
  readonly traffic: Traffic;
}

/**
 * The network transport between quorum members. Fetch long polls use separate connections, because responses arrive in
 * request order and a Vote request must not be blocked by a pending Fetch.
 */
class RaftTransport implements Transport {
  readonly #options: RaftTransportOptions;

  constructor(options: RaftTransportOptions) {
    this.#options = options;
  }

  async send<A extends Api>(call: TransportCall<A>): Promise<ResponseOf<A>> {
    const { to, api, request, ...options } = call;
    const { longPolls, others, traffic } = this.#options;
    traffic.requests++;
    const isLongPoll = api.key === Fetch.key && (request as RequestInputOf<typeof Fetch>).maxBytes !== 0;
    const response = await (isLongPoll ? longPolls : others).send(to, api, request, options);
    traffic.responses++;
    return response;
  }
}
