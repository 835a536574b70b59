import { zeroUuid } from '@tidelog/base';
import { expect, test } from 'vitest';
import { keyOf, votersOf } from '../../testing/scripted-member.ts';
import { History, sameVoter, supportedKraftVersions } from './voter-set.ts';

const endpoint = { name: 'CONTROLLER', host: 'a', port: 1 };
const voter = { ...keyOf(1), endpoints: [endpoint, endpoint], kraftVersions: supportedKraftVersions };

test.for([
  { id: 2 },
  { directoryId: 'other' },
  { kraftVersions: { min: 1, max: 1 } },
  { kraftVersions: { min: 0, max: 0 } },
  { endpoints: [endpoint, endpoint, endpoint] },
  ...[{ name: 'OTHER' }, { host: 'b' }, { port: 2 }].map((other) => ({
    endpoints: [endpoint, { ...endpoint, ...other }],
  })),
])('a voter with %j needs an update', (changes) => {
  expect([sameVoter(voter, { ...voter }), sameVoter(voter, { ...voter, ...changes })]).toEqual([true, false]);
});

test("only a dynamic quorum knows its voters' directories", () => {
  const isKnown = [votersOf([1]), votersOf([1], { directoryId: zeroUuid }), votersOf([2])].map((voters) =>
    voters.isDirectoryKnown(1),
  );
  expect(isKnown).toEqual([true, false, false]);
});

test('a node cannot have two votes', () => expect(() => votersOf([1, 1])).toThrow('duplicate'));

test('a value takes effect with its record, and is reverted with it even at the start of the log', () => {
  const history = new History({ offset: -1, value: 'configured' });
  history.append({ offset: 2, value: 'first' });
  history.append({ offset: 5, value: 'second' });
  expect([2, 3, 5, 6].map((offset) => history.before(offset).value)).toEqual([
    'configured',
    'first',
    'first',
    'second',
  ]);
  history.truncateFromStart(5);
  expect([history.before(0).value, history.latest.value]).toEqual(['first', 'second']);
  history.truncateFromEnd(5);
  expect(history.latest.value).toBe('first');
});
