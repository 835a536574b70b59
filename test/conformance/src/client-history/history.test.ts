import { expect, test } from 'vitest';
import { checkCopy, checkGroup, checkWrites, type GroupEvent, type LogRecord, type Write } from './history.ts';

/** Returns one partition with a record for each letter. */
function logOf(names: string): LogRecord[] {
  return names.split('').map((name, offset) => ({ partition: 0, offset, name }));
}

test.each<[string, Pick<Write, 'outcome' | 'baseOffset'>, string | undefined]>([
  ['ab', { outcome: 'written', baseOffset: 0 }, undefined],
  ['', { outcome: 'unknown' }, undefined],
  ['aba', { outcome: 'written' }, 'duplicate: a'],
  ['abc', { outcome: 'written' }, 'never sent: c'],
  ['ba', { outcome: 'written' }, 'reordered: b'],
  ['', { outcome: 'written' }, 'acknowledged but missing: a'],
  ['a', { outcome: 'unknown' }, 'not atomic: b'],
  ['ab', { outcome: 'failed' }, 'failed but stored: a'],
  ['ab', { outcome: 'written', baseOffset: 1 }, 'wrong offset: a'],
])('the log "%s" after a write of "ab" with %j has the violation %s', (log, result, violation) => {
  const [first] = checkWrites(logOf(log), [{ producer: 'p', records: logOf('ab'), ...result }]);
  expect(first).toBe(violation);
});

test.each<[GroupEvent['kind'], number, string, string]>([
  ['delivered', 1, 'b', 'skipped: a'],
  ['delivered', 0, 'c', 'aborted or unknown record delivered: c'],
  ['committed', 1, 'b', 'committed before processing: a'],
  ['processed', 0, 'a', 'not processed: b'],
])('a group that has only %s offset %i (%s) of "ab" has the violation %s', (kind, offset, name, violation) => {
  const event = { kind, offset, name, partition: 0 };
  const [first] = checkGroup(logOf('ab'), [event]);
  expect(first).toBe(violation);
});

test.each([
  ['a', 'not copied yet: b'],
  ['ba', 'not copied exactly once: b instead of a'],
  ['abb', 'not copied exactly once: b instead of the end'],
])('"%s" is not an exact copy of "ab"', (copy, violation) => {
  expect([...checkCopy(logOf('ab'), logOf(copy))]).toEqual([violation]);
});
