import { Chunks, must } from '@tidelog/base';
import { ProtocolError, readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { LogBatch } from '../core/log-batch.ts';
import { batchAt } from '../testing/scripted-member.ts';
import { committedBatch, decodeBatches, encodeBatch } from './batch-codec.ts';

const voter = { id: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAB1A' };
const election: LogBatch = {
  ...batchAt(4, 2, [
    { kind: 'leaderChange', offset: 4, leaderId: 1, voters: [voter, { ...voter, id: 2 }], grantingVoters: [voter] },
  ]),
  payload: { kind: 'controls' },
};

test.for([
  ['data', batchAt(4, 2), [{ offset: 4, value: Buffer.from('x') }]],
  ['control', election, []],
] as const)('a %s batch is replicated unchanged, and listeners receive only data', ([, batch, records]) => {
  const bytes = encodeBatch(batch, 1);
  const fetched = must(decodeBatches(bytes)[0]);
  expect({ ...fetched, payload: batch.payload }).toEqual(batch);
  expect(encodeBatch(fetched, 2).toBuffer()).toEqual(bytes.toBuffer());
  expect(committedBatch(bytes, must(readBatchHeader(bytes))).records).toEqual(records);
});

test.for([
  { field: 'magic', position: 16 },
  { field: 'record count', position: 57 },
])('a fetched batch with a corrupt $field is rejected', ({ position }) => {
  const bytes = encodeBatch(batchAt(4, 2), 1).toBuffer();
  bytes[position] = 1;
  expect(() => decodeBatches(Chunks.of(bytes))).toThrow(ProtocolError);
});
