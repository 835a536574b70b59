import { expect, test } from 'vitest';
import { ErrorCode } from './errors.ts';
import { checkNameLength } from './name-limits.ts';

const uuid = '123e4567-e89b-12d3-a456-426614174000';

test('the limit is in bytes, and the error states it', () => {
  expect(checkNameLength('group ID', 'é'.repeat(512))).toBeUndefined();
  expect(checkNameLength('group ID', 'é'.repeat(513))).toEqual({
    errorCode: ErrorCode.INVALID_GROUP_ID,
    errorMessage: 'The group ID has 1026 bytes; the maximum is 1024.',
  });
  expect(checkNameLength('protocol name', ['range', 'x'.repeat(1025)])?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
  expect(checkNameLength('rack ID', null)).toBeUndefined();
});

test('the member ID that is generated from the longest client ID is accepted', () => {
  expect(checkNameLength('member ID', `${'c'.repeat(1024)}-${uuid}`)).toBeUndefined();
});

test('the client ID of Kafka Streams with the longest application ID is accepted', () => {
  expect(checkNameLength('client ID', `${'a'.repeat(249)}-${uuid}-StreamThread-100-restore-consumer`)).toBeUndefined();
});
