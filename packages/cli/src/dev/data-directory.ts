/**
 * The data of `tidelog dev`: a directory for each broker, with its server.properties, its log and its log files.
 *
 *   data/broker-1/server.properties, server.log, meta.properties, ...
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectProperties, parseEndpoints, parseVoters } from '@tidelog/config';
import { createNodeWorld } from '@tidelog/core';
import { readIdentity } from '@tidelog/server';

export interface FoundCluster {
  readonly clusterId: string;
  /** How many brokers it was made for. */
  readonly brokers: number;
  /** Where its brokers are reached, or were. */
  readonly bootstrap: string;
  /** The first broker that runs now, by its Kafka port. */
  readonly runningPort: number | undefined;
}

export const mostBrokers = 9;

export const brokerDirectory = (data: string, nodeId: number): string => join(data, `broker-${nodeId}`);

/** What the directory holds; undefined while no broker has formatted its part. */
export function findCluster(data: string): FoundCluster | undefined {
  for (let nodeId = 1; nodeId <= mostBrokers; nodeId++) {
    const found = clusterOf(data, brokerDirectory(data, nodeId));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** As one broker's directory knows it. */
function clusterOf(data: string, directory: string): FoundCluster | undefined {
  const { disk } = createNodeWorld();
  const identity = readIdentity(disk, directory);
  const settings = join(directory, 'server.properties');
  if (identity === undefined || !existsSync(settings)) return undefined;
  const voters = collectProperties({ file: readFileSync(settings, 'utf8') }).get('controller.quorum.voters') ?? '';
  const nodes = parseVoters(voters, settings).map(({ nodeId }) => ({ nodeId, port: kafkaPortOf(data, nodeId) }));
  return {
    clusterId: identity.clusterId,
    brokers: nodes.length,
    bootstrap: nodes.flatMap(({ port }) => (port === undefined ? [] : `localhost:${port}`)).join(','),
    runningPort: nodes.find(({ nodeId }) => isInUse(brokerDirectory(data, nodeId)))?.port,
  };
}

/** Makes the directories. Git and its like leave data alone that stands in somebody's project. */
export function makeDirectories(data: string, brokers: number): void {
  const isNew = !existsSync(data);
  for (let nodeId = 1; nodeId <= brokers; nodeId++) mkdirSync(brokerDirectory(data, nodeId), { recursive: true });
  if (isNew) writeFileSync(join(data, '.gitignore'), '*\n');
}

function kafkaPortOf(data: string, nodeId: number): number | undefined {
  const settings = join(brokerDirectory(data, nodeId), 'server.properties');
  if (!existsSync(settings)) return undefined;
  const listeners = collectProperties({ file: readFileSync(settings, 'utf8') }).get('listeners') ?? '';
  return parseEndpoints(listeners, settings)[0]?.port;
}

/** A broker that runs has its directory locked, and the system gives the lock back however it ends. */
function isInUse(directory: string): boolean {
  const { disk } = createNodeWorld();
  const lock = join(directory, '.lock');
  if (disk.stat(lock) === undefined) return false;
  if (!disk.lock(lock)) return true;
  disk.unlock(lock);
  return false;
}
