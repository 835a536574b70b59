import { zeroUuid } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { ControlRecord } from '../core/log-batch.ts';
import { votersOf } from '../testing/scripted-member.ts';
import { buildControls } from './control-codec.ts';
import { SnapshotError, verifySnapshot } from './snapshot-file.ts';

const batchOf = (control: ControlRecord): Buffer =>
  buildControls({ baseOffset: 0, epoch: 1, timestamp: 0, controls: [control] });
const header = batchOf({ kind: 'snapshotHeader', offset: 0 });
const footer = batchOf({ kind: 'snapshotFooter', offset: 0 });
const data = buildBatch({ records: [{ key: null, value: Buffer.from('x'), timestamp: 0 }] });

test('a snapshot has the voters of its control records', () => {
  const voters = votersOf([1, 2], { directoryId: zeroUuid });
  const file = Buffer.concat([header, batchOf({ kind: 'voters', offset: 0, voters }), data, footer]);
  expect(verifySnapshot(file, 'path')).toMatchObject({ voters, kraftVersion: 0 });
});

test('a snapshot of a later kraft.version is rejected', () => {
  const file = Buffer.concat([header, batchOf({ kind: 'kraftVersion', offset: 0, version: 2 }), footer]);
  expect(() => verifySnapshot(file, 'path')).toThrow('kraft.version');
});

test.for([
  ['no header', [footer]],
  ['records before its header', [data, header, footer]],
  ['no footer', [header, data]],
  ['a torn batch', [header, footer.subarray(0, -1)]],
  ['a corrupt magic byte, which has no CRC', [header, Buffer.from(data).fill(1, 16, 17), footer]],
  ['a blank sector', [header, Buffer.alloc(512), footer]],
] as const)('a snapshot with %s is rejected', ([, batches]) => {
  expect(() => verifySnapshot(Buffer.concat(batches), 'path')).toThrow(SnapshotError);
});
