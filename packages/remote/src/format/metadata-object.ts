/** A metadata object holds a committed metadata image, as the records of a snapshot. It includes SCRAM credentials. */
import { BucketError, Scheduler, type Bucket, type Chunks, type World } from '@tidelog/base';
import {
  decodeRecord,
  MetadataDelta,
  MetadataRecordError,
  snapshotValues,
  unknownFeatureLevel,
  type MetadataImage,
} from '@tidelog/metadata';
import { array, bytes, data, int32, int64, string } from '@tidelog/protocol';
import { readEitherCopy } from './copies.ts';
import { ObjectFormat } from './object-format.ts';

export interface MetadataObject {
  readonly clusterId: string;
  readonly image: MetadataImage;
}

const format = new ObjectFormat(
  'TLMD',
  data('metadata image', {
    versions: [0, 0],
    flexibleSince: 0,
    fields: { clusterId: string(), offset: int64(), epoch: int32(), records: array(bytes()) },
  }),
);

export async function encodeMetadataObject(
  world: Pick<World, 'clock' | 'timers'>,
  { clusterId, image }: MetadataObject,
): Promise<Chunks> {
  const scheduler = Scheduler.of(world);
  const records: Buffer[] = [];
  for (const value of snapshotValues(image)) {
    records.push(value);
    if (scheduler.mustYield) await scheduler.yield();
  }
  return format.encode({ clusterId, offset: image.offset, epoch: image.epoch, records });
}

export async function readMetadataObject(
  bucket: Pick<Bucket, 'get'>,
  key: string,
  scheduler?: Scheduler,
): Promise<MetadataObject> {
  const { clusterId, offset, epoch, records } = await readEitherCopy(bucket, key, (stored) =>
    format.decode(key, stored),
  );
  const delta = new MetadataDelta();
  try {
    for (const value of records) {
      delta.replay(decodeRecord(value));
      if (scheduler?.mustYield) await scheduler.yield();
    }
    const image = delta.apply({ offset, epoch });
    const unknown = unknownFeatureLevel(image.features);
    if (unknown !== undefined) throw unknown;
    return { clusterId, image };
  } catch (error) {
    if (!(error instanceof MetadataRecordError)) throw error;
    throw new BucketError(error.code === 'corrupt' ? 'corrupt' : 'unknownFormat', key, error.message, { cause: error });
  }
}
