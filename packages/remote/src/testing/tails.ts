/** Builds metadata images and tail entries for tests. */
import {
  initialRemotePointer,
  MetadataDelta,
  newPartition,
  type MetadataImage,
  type RemotePointer,
} from '@tidelog/metadata';
import type { Stamp } from '../format/stamp.ts';
import type { TailEntry } from '../format/tail.ts';
import { testPartition } from './segments.ts';

export function stampAt(offset: number, generation = 1): Stamp {
  return { generation, offset, counter: 0, writer: '00000000' };
}

export function pointerWith(fields: Partial<RemotePointer>): RemotePointer {
  return { ...initialRemotePointer, ...fields };
}

/** Returns an image with the tiered topic of `testPartition`, which has the given pointer. */
export function imageWith(pointer: Partial<RemotePointer> = {}): MetadataImage {
  const { topicId, partition: last } = testPartition;
  const delta = new MetadataDelta();
  delta.replay({ type: 'topic', name: 'orders', topicId });
  delta.replay({
    type: 'config',
    resourceType: 2,
    resourceName: 'orders',
    name: 'remote.storage.enable',
    value: 'true',
  });
  for (let partitionId = 0; partitionId <= last; partitionId++) {
    delta.replay(newPartition({ topicId, partitionId, replicas: [1] }));
  }
  delta.replay({ type: 'remotePointer', topicId, partitionId: last, ...pointerWith(pointer) });
  return delta.apply({ offset: 100, epoch: 1 });
}

export function entryOf(baseOffset: number, nextOffset: number, fields: Partial<TailEntry> = {}): TailEntry {
  const leader = { leaderEpoch: 0, epochStartOffset: 0, logStartOffset: 0, lastEpoch: 0 };
  const stored = { position: 0, size: 1, crc: 0 };
  return { ...testPartition, ...leader, ...stored, baseOffset, nextOffset, pointer: initialRemotePointer, ...fields };
}
