/** Schemas of the state of tiered storage and of the backup. */
import { Type } from 'typebox';
import { count, oneOf, type Shape } from './shape.ts';

const summary = {
  bucket: oneOf(
    ['ok', 'unavailable', 'denied', 'not-owned', 'read-only', 'unknown'],
    'denied: the credentials are rejected or the bucket does not exist. not-owned: the cluster may not write to ' +
      'its prefix, usually because another cluster owns it. read-only: the cluster was restored but not promoted',
  ),
  checkpointAgeMs: Type.Optional(
    count('Everything that was acknowledged at least this long ago is in the bucket. Absent if unknown'),
  ),
  localBytes: Type.Optional(count("The size of the tiered partitions on their leaders' disks. Absent if unknown")),
  remoteBytes: Type.Optional(
    count('The size of the tiered partitions in the bucket, with the tails of the backup. Absent if unknown'),
  ),
  lagBytes: Type.Optional(count('The size of the sealed segments that are not uploaded yet. Absent if unknown')),
};

const RemoteStorageSummary = Type.Object(summary);
export type RemoteStorageSummary = Shape<typeof RemoteStorageSummary>;

export const RemoteStorageView = Type.Object(
  {
    ...summary,
    restorableFrom: Type.Optional(
      count('The earliest time that a restore can choose, in milliseconds since 1970. Absent if unknown'),
    ),
    brokers: Type.Array(Type.Object({ nodeId: Type.Integer(), ...summary }), {
      description: 'The same values for the partitions that each broker leads',
    }),
  },
  { description: 'Absent if the cluster has no bucket' },
);
export type RemoteStorageView = Shape<typeof RemoteStorageView>;
