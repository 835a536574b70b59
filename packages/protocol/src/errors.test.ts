import { expect, test } from 'vitest';
import { ErrorCode, errorName, isRetriable, ProtocolError } from './errors.ts';

test('every error code from -1 to 136 has exactly one name', () => {
  const codes = Object.values(ErrorCode);
  expect(codes.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 138 }, (_, i) => i - 1));
  expect(codes.map(errorName)).toEqual(Object.keys(ErrorCode));
});

test('the name of an unknown error code includes its number', () => {
  expect(errorName(999)).toBe('UNKNOWN_SERVER_ERROR(999)');
});

test('isRetriable distinguishes transient errors from fatal ones', () => {
  const { NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, PRODUCER_FENCED } = ErrorCode;
  expect([NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, PRODUCER_FENCED].map(isRetriable)).toEqual([true, true, false]);
});

test('the message of a ProtocolError has the error name and the detail', () => {
  const error = new ProtocolError(ErrorCode.INVALID_REQUEST, 'acks is 7');
  expect(error.message).toBe('INVALID_REQUEST: acks is 7');
  expect(error.code).toBe(42);
});
