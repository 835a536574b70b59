import { RemoteOwnerState, type RemoteOwnerImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { ownershipOf, type OwnershipState, type PrefixListing } from './ownership.ts';

const claim = { generation: 2, ownerId: 'ours' };
const rival = (generation: number) => ({ generation, ownerId: 'theirs' });
const owner = { ...claim, state: RemoteOwnerState.OWNER };
const claiming = { ...claim, state: RemoteOwnerState.CLAIMING };
const restored = { ...claim, state: RemoteOwnerState.READ_ONLY };

test.for<readonly [string, RemoteOwnerImage | undefined, Partial<PrefixListing>, OwnershipState]>([
  ['an owner finds its claim', owner, {}, 'owner'],
  ['an owner finds earlier and withdrawn claims', owner, { claims: [rival(1), claim, rival(2)] }, 'owner'],
  ['an owner finds a later claim', owner, { claims: [claim, rival(3)] }, 'foreign'],
  ['an owner finds a later checkpoint', owner, { hasLaterCheckpoint: true }, 'foreign'],
  ['an owner finds an empty prefix', owner, { claims: [] }, 'foreign'],
  ['an owner finds only its earlier claim', owner, { claims: [{ ...claim, generation: 1 }, rival(2)] }, 'foreign'],
  ['the listing is from before the claim succeeded', owner, { owner: claiming }, 'checking'],
  ['the listing is from another generation', owner, { owner: { ...owner, generation: 1 } }, 'checking'],
  ['the listing is for another owner ID', owner, { owner: { ...owner, ownerId: 'former' } }, 'checking'],
  ['a new cluster finds an empty prefix', undefined, { claims: [] }, 'checking'],
  ['a new cluster finds a claim', undefined, {}, 'foreign'],
  ['a new cluster finds only a checkpoint', undefined, { claims: [], hasLaterCheckpoint: true }, 'foreign'],
  ['a claim follows an earlier one', claiming, { claims: [rival(1), claim] }, 'checking'],
  ['a claim has a rival', claiming, { claims: [claim, rival(2)] }, 'foreign'],
  ['a recovered quorum has the wrong prefix', claiming, { claims: [], isRecognized: false }, 'foreign'],
  ['a restored cluster finds its backup', restored, {}, 'readOnly'],
  ['a restored cluster has the wrong prefix', restored, { isRecognized: false }, 'foreign'],
])('the ownership if %s', ([, current, changes, state]) => {
  const listing = { owner: current, claims: [claim], hasLaterCheckpoint: false, isRecognized: true, ...changes };
  expect(ownershipOf(current, listing).state).toBe(state);
});

test('an owner does not write before it has listed the prefix', () => {
  expect(ownershipOf(owner, undefined).state).toBe('checking');
});
