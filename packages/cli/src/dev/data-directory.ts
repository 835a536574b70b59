/**
 * The data directory of `tidelog dev`. Each broker has a subdirectory with its configuration, server log and
 * partitions:
 *
 *    data/broker-1/server.properties, server.log, meta.properties, ...
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readProperties, parseEndpoints, parseVoters } from '@tidelog/config';
import { createNodeWorld } from '@tidelog/base';
import { readIdentity } from '@tidelog/server';

export interface FoundCluster {
  readonly clusterId: string;
  /** The number of brokers that the cluster was created with. */
  readonly brokers: number;
  /** The brokers' addresses from the current or the last run. */
  readonly bootstrap: string;
  /** The Kafka port of the first running broker, or undefined if none is running. */
  readonly runningPort: number | undefined;
}

export const maxBrokers = 9;

export const brokerDirectory = (data: string, nodeId: number): string => join(data, `broker-${nodeId}`);

/** Returns the cluster in a data directory, or undefined if no broker directory has been formatted. */
export function findCluster(data: string): FoundCluster | undefined {
  for (let nodeId = 1; nodeId <= maxBrokers; nodeId++) {
    const found = clusterOf(data, brokerDirectory(data, nodeId));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Describes the cluster from one broker's configuration. */
function clusterOf(data: string, directory: string): FoundCluster | undefined {
  const { disk } = createNodeWorld();
  const identity = readIdentity(disk, directory);
  const settings = join(directory, 'server.properties');
  if (identity === undefined || !existsSync(settings)) return undefined;
  const voters = readProperties(settings).get('controller.quorum.voters') ?? '';
  const nodes = parseVoters(voters, settings).map(({ nodeId }) => ({ nodeId, port: kafkaPortOf(data, nodeId) }));
  return {
    clusterId: identity.clusterId,
    brokers: nodes.length,
    bootstrap: nodes.flatMap(({ port }) => (port === undefined ? [] : `localhost:${port}`)).join(','),
    runningPort: nodes.find(({ nodeId }) => isInUse(brokerDirectory(data, nodeId)))?.port,
  };
}

/**
 * Creates the broker directories. A new data directory gets a .gitignore, because it may be inside a user's project.
 */
export function createDirectories(data: string, brokers: number): void {
  const { disk } = createNodeWorld();
  const isNew = !existsSync(data);
  for (let nodeId = 1; nodeId <= brokers; nodeId++) disk.makeDirectory(brokerDirectory(data, nodeId));
  if (isNew) writeFileSync(join(data, '.gitignore'), '*\n');
}

function kafkaPortOf(data: string, nodeId: number): number | undefined {
  const settings = join(brokerDirectory(data, nodeId), 'server.properties');
  if (!existsSync(settings)) return undefined;
  const listeners = readProperties(settings).get('listeners') ?? '';
  return parseEndpoints(listeners, settings)[0]?.port;
}

/** Returns true if a broker holds the directory's lock. The operating system releases it when the process exits. */
function isInUse(directory: string): boolean {
  const { disk } = createNodeWorld();
  const lock = join(directory, '.lock');
  if (disk.stat(lock) === undefined) return false;
  if (!disk.lock(lock)) return true;
  disk.unlock(lock);
  return false;
}
