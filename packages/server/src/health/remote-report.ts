/** Observes the bucket, the backup and the tiered partitions that a broker leads, for the health report. */
import type { StepsTo } from '@tidelog/core';
import type { Broker } from '@tidelog/broker';
import type { RemoteReport } from '@tidelog/operations';
import type { OwnershipState } from '@tidelog/remote';
import type { NodeParts } from '../node-parts.ts';

const replicasPerStep = 500;

const bucketStates: Readonly<Record<OwnershipState, RemoteReport['bucket']>> = {
  checking: 'unknown',
  owner: 'ok',
  readOnly: 'read-only',
  foreign: 'not-owned',
  superseded: 'not-owned',
  outdated: 'not-owned',
  missing: 'not-owned',
};

/** Returns undefined if the node has no bucket. */
export function* observeRemoteStorage(parts: NodeParts, broker: Broker | undefined): StepsTo<RemoteReport | undefined> {
  const { bucket, backup, config, world } = parts;
  if (bucket === undefined || backup === undefined) return undefined;
  const sizes = { localBytes: 0, remoteBytes: 0, lagBytes: 0 };
  let seen = 0;
  for (const { role, log, topicId, partition } of broker?.replicas.all() ?? []) {
    if (++seen % replicasPerStep === 0) yield;
    if (role !== 'leader' || log?.config.remoteStorageEnable !== true) continue;
    sizes.localBytes += log.sizeInBytes;
    sizes.remoteBytes += parts.loader.image.topics.partition(topicId, partition)?.remote?.sizeInBytes ?? 0;
    if (!log.config.remoteLogCopyDisable) sizes.lagBytes += log.tier.lag().bytes;
  }
  const { state, message } = backup.ownership.status;
  const ownership = bucketStates[state];
  const common = { ...sizes, tailIntervalMs: config.settings.current['remote.tail.interval.ms'] };
  if (ownership === 'not-owned') return { ...common, bucket: ownership, error: message };
  const ageMs = backup.recoveryPointAgeMs();
  const report = { ...common, recoveryPointAgeMs: ageMs && Math.round(ageMs) };
  const { failure } = bucket;
  // Object stores fail single requests routinely.
  if (failure === undefined || world.clock.wall() - failure.since < config.settings.current['health.stall.ms'] / 3) {
    return { ...report, bucket: ownership };
  }
  const isDenied = failure.kind === 'denied' || failure.kind === 'noBucket';
  return { ...report, bucket: isDenied ? 'denied' : 'unavailable', error: failure.message };
}
