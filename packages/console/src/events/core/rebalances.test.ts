import type { GroupRecord } from '@tidelog/coordinator';
import { expect, test } from 'vitest';
import { Rebalances } from './rebalances.ts';

type Classic = Extract<GroupRecord, { type: 'classicGroup' }>;

function classic(generation: number, clients: readonly string[]): Classic {
  const members = clients.map((clientId) => ({ memberId: `${clientId}-id`, clientId }));
  return { type: 'classicGroup', groupId: 'billing', value: { generation, members } } as unknown as Classic;
}

function member(clientId: string, isPresent = true): GroupRecord {
  const value = isPresent ? { clientId } : null;
  return { type: 'member', groupId: 'billing', memberId: `${clientId}-id`, value } as GroupRecord;
}

const shared = (epoch: number): GroupRecord => ({
  type: 'targetEpoch',
  groupId: 'billing',
  value: { epoch, timestamp: 0 },
});

test('each generation of a classic group produces an event with the members that joined and left', () => {
  const rebalances = new Rebalances();
  const texts = [classic(1, ['a']), classic(2, ['a', 'b', 'c']), classic(2, ['a']), classic(3, []), classic(4, [])]
    .map((record) => rebalances.onRecord(record))
    .map((event) => event && `${event.title}: ${event.reason}`);
  expect(texts).toEqual([
    'Group billing rebalanced with 1 member: a joined.',
    'Group billing rebalanced with 3 members: b and 1 more joined.',
    undefined,
    'Group billing is empty: a and 2 more left.',
    expect.stringContaining('Membership is unchanged'),
  ]);
});

test('a consumer protocol group produces an event for each new target assignment', () => {
  const rebalances = new Rebalances();
  const records = [member('a'), shared(1), member('b'), member('a', false), shared(2)];
  const events = records.flatMap((record) => rebalances.onRecord(record) ?? []);
  expect(events.map(({ reason }) => reason)).toEqual(['a joined.', 'b joined. a left.']);
  const gone = rebalances.onRecord({ type: 'groupEpoch', groupId: 'billing', value: null });
  expect(gone).toMatchObject({ title: 'Group billing was deleted', group: 'billing' });
});
