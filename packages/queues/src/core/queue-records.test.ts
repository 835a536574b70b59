import { Chunks } from '@tidelog/base';
import {
  buildBatch,
  encodeJobHeader,
  jobHeaderName,
  jobHeaderOf,
  maxJobIdBytes,
  ProtocolError,
  type RecordInput,
} from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Decision, dueTimeOf, maxTime, parseEachJob, parseJobs } from './queue-records.ts';

const job = { key: Buffer.from('a'), value: Buffer.from('1'), timestamp: 0 };
const limits = { maxJobs: 2, maxBytes: 10_000 };
const withHeaders = (length: number) => ({ headers: Array.from({ length }, () => ({ key: job.key, value: null })) });
const withPriority = (priority: number) => ({
  headers: [{ key: Buffer.from(jobHeaderName), value: encodeJobHeader({ ...jobHeaderOf([]), priority }) }],
});

test.each<[string, boolean, Partial<RecordInput>]>([
  ['no key', false, { key: null }],
  ['an empty key', false, { key: Buffer.alloc(0) }],
  ["the key of another job's state", false, { key: Buffer.from('\0ta') }],
  ['the longest key', true, { key: Buffer.alloc(maxJobIdBytes, 'a') }],
  ['a longer key', false, { key: Buffer.alloc(maxJobIdBytes + 1, 'a') }],
  ['a UTF-8 key', true, { key: Buffer.from('grün') }],
  ['a binary key', false, { key: Buffer.from('a\x80', 'latin1') }],
  ['no value, which would be a tombstone,', false, { value: null }],
  ['a value that leaves no space for the headers', false, { value: Buffer.alloc(limits.maxBytes - 60) }],
  ['priority 0', false, withPriority(0)],
  ['priority 1', true, withPriority(1)],
  ['priority 5', true, withPriority(5)],
  ['priority 6', false, withPriority(6)],
  ['110 headers', true, withHeaders(110)],
  ['111 headers', false, withHeaders(111)],
])('a job with %s is valid: %s', (_, isValid, fields) => {
  const batch = Chunks.of(buildBatch({ records: [{ ...job, ...fields }, job] }));
  expect(Array.from(parseEachJob(batch, limits), (one) => !(one instanceof ProtocolError))).toEqual([isValid, true]);
  if (isValid) expect(parseJobs(batch, limits)).toHaveLength(2);
  else expect(() => parseJobs(batch, limits)).toThrow(ProtocolError);
});

test('a batch is rejected if it is compressed or has too many jobs', () => {
  for (const batch of [buildBatch({ records: [job], codec: 'gzip' }), buildBatch({ records: [job, job, job] })])
    expect(() => parseJobs(Chunks.of(batch), limits)).toThrow(ProtocolError);
});

test.each([
  [{}, 100],
  [{ at: 50 }, 100],
  [{ at: 500 }, 500],
  [{ delayMs: -5 }, 100],
  [{ delayMs: 0.5 }, 101],
  [{ at: NaN, delayMs: NaN }, 100],
  [{ at: Infinity }, maxTime],
])('at time 100, a job with %o is due at %i', (delay, time) => {
  expect(dueTimeOf(delay, 100)).toBe(time);
});

test('a decision starts a new batch only between writes, and returns the first offset of each', () => {
  const decision = new Decision(10, 0, 0);
  const large = { ...job, value: Buffer.alloc(10_000) };
  expect([decision.write(large, large), decision.write(large), decision.write(job), decision.write(large)]).toEqual([
    10, 12, 13, 14,
  ]);
  expect(decision.batches.map(({ length }) => length)).toEqual([2, 2, 1]);
});

test('a batch is rejected if its jobs have too many headers together', () => {
  const parse = (jobs: number) => {
    const records = Array.from({ length: jobs }, () => ({ ...job, ...withHeaders(100) }));
    return parseJobs(Chunks.of(buildBatch({ records })), { ...limits, maxJobs: jobs });
  };
  expect(parse(200)).toHaveLength(200);
  expect(() => parse(201)).toThrow(ProtocolError);
});
