import { finding } from '@tidelog/operations';
import { causes } from '@tidelog/operations/causes';
import { expect, test } from 'vitest';
import { isIncomplete, rolesText, verdictOn } from './verdict.ts';

const healthy = { partitions: 3, offline: { count: 0, topics: [] }, findings: [] };

test('the most severe finding is the verdict, with its first sentence as the headline', () => {
  const lost = finding('no-quorum', 'There is no active controller. Elections are impossible.', {
    remedy: 'Start it.',
  });
  const down = finding('node-down', 'Broker 2 is down.');
  expect(verdictOn({ ...healthy, findings: [lost, down] })).toEqual({
    tone: 'bad',
    text: 'There is no active controller.',
    advice: 'Elections are impossible. Start it.',
    others: [down],
  });
});

test('a long problem is shown below the summary of its cause', () => {
  const problem = 'Group billing is slow: its consumer commits progress, but the group has a lag of 2,000,000 records.';
  const findings = [finding('group-slow', problem, { remedy: 'Add one.' })];
  const { text, advice } = verdictOn({ ...healthy, findings });
  expect(text).toBe(`${causes['group-slow'].summary}.`);
  expect(advice).toBe(`${problem} Add one.`);
});

test('a note does not change a healthy verdict', () => {
  const findings = [finding('access-denied', 'User:eve was denied READ.')];
  expect(verdictOn({ ...healthy, findings })).toEqual({
    tone: 'good',
    text: 'All 3 partitions are in sync.',
    others: findings,
  });
});

test('an unknown state is never healthy', () => {
  expect(verdictOn({ ...healthy, offline: undefined }).tone).toBe('quiet');
  expect(verdictOn({ ...healthy, findings: [finding('unknown', 'Denied.')] }).tone).toBe('quiet');
});

test('offline or under-replicated partitions are not healthy even without a visible finding', () => {
  const one = { count: 1, topics: [] };
  expect(verdictOn({ ...healthy, offline: one }).tone).toBe('bad');
  expect(verdictOn({ ...healthy, underReplicated: one }).tone).toBe('warn');
});

test('sums are incomplete if partitions are offline or their state is unknown', () => {
  const clusters = [healthy, { offline: { count: 1, topics: [] } }, {}];
  expect(clusters.map(isIncomplete)).toEqual([false, true, true]);
});

test('a voter is shown as a controller even if it is not the active one', () => {
  const roles = [{ isVoter: true }, { isVoter: false }, {}].map((broker) => rolesText(broker, false));
  expect(roles).toEqual(['broker, controller', 'broker', 'unknown']);
});
