import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { SequenceGaps } from './sequence-gaps.ts';

const gap = ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;

test.each([
  ['KAFKA_STORAGE_ERROR', true],
  ['NOT_ENOUGH_REPLICAS', true],
  ['NOT_LEADER_OR_FOLLOWER', true],
  ['MESSAGE_TOO_LARGE', false],
  ['NONE', false],
] as const)('a sequence gap shortly after %s gets that error: %s', (name, isRepeated) => {
  const gaps = new SequenceGaps();
  const error = ErrorCode[name];
  expect(gaps.mapError(error, 0)).toBe(error);
  expect(gaps.mapError(gap, 9999)).toBe(isRepeated ? error : gap);
  expect(gaps.mapError(gap, 10_000)).toBe(gap);
});
