/**
 * Writes a snapshot: a header batch (SnapshotHeader, plus KRaftVersion and Voters at kraft.version 1), the records in
 * batches of limited size, and a footer batch. The data goes to a `.part` file that is synced and then renamed. The
 * writer yields to the event loop between batches, so that a large metadata image does not delay elections.
 */
import type { Disk } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import type { OffsetAndEpoch } from '../core/epoch-cache.ts';
import type { ControlRecord } from '../core/log-batch.ts';
import type { VoterSet } from '../core/voters/voter-set.ts';
import { buildControls } from './control-codec.ts';
import { withFile } from './with-file.ts';

/** The target size of a batch, which is also the amount written per event loop iteration. */
const batchBytes = 256 * 1024;

export interface SnapshotInput {
  readonly id: OffsetAndEpoch;
  readonly lastContainedLogTimestamp: number;
  readonly kraftVersion: number;
  readonly voters: VoterSet;
  readonly records: Iterable<Buffer>;
}

/** Generates the encoded batches of a snapshot in file order. */
function* snapshotBytes(input: SnapshotInput): Generator<Buffer> {
  const { id, lastContainedLogTimestamp: timestamp, kraftVersion, voters } = input;
  let offset = 0;
  const controls: ControlRecord[] = [{ kind: 'snapshotHeader', offset: 0 }];
  if (kraftVersion > 0) {
    controls.push({ kind: 'kraftVersion', offset: 1, version: kraftVersion });
    controls.push({ kind: 'voters', offset: 2, voters });
  }
  yield buildControls({ baseOffset: offset, epoch: id.epoch, timestamp, controls });
  offset += controls.length;
  let values: Buffer[] = [];
  let size = 0;
  const batch = (): Buffer => {
    const records = values.map((value) => ({ key: null, value, timestamp }));
    const bytes = buildBatch({ baseOffset: offset, partitionLeaderEpoch: id.epoch, records });
    offset += values.length;
    values = [];
    size = 0;
    return bytes;
  };
  for (const value of input.records) {
    values.push(value);
    size += value.length;
    if (size >= batchBytes) yield batch();
  }
  if (values.length > 0) yield batch();
  const footer: ControlRecord[] = [{ kind: 'snapshotFooter', offset }];
  yield buildControls({ baseOffset: offset, epoch: id.epoch, timestamp, controls: footer });
}

/** Writes a snapshot to `path` and syncs it. Returns its size. The caller renames the file. */
export function writeSnapshot(disk: Disk, path: string, input: SnapshotInput): Promise<number> {
  return withFile(disk.openAsync(path, 'write'), async (file) => {
    await file.truncateAsync(0);
    let position = 0;
    for (const bytes of snapshotBytes(input)) {
      await file.writeAsync([bytes], position);
      position += bytes.length;
    }
    await file.sync();
    return position;
  });
}
