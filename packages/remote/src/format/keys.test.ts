import { expect, test } from 'vitest';
import { testPartition } from '../testing/segments.ts';
import { generationKey, manifestKey, metadataKey, pageKey, parseKey, segmentKey, tailKey } from './keys.ts';
import { compareStamps } from './stamp.ts';

const stamp = { generation: 2, offset: 900, counter: 9, writer: '0a1b2c3d' };

test('every kind of key parses to the values that it was built from', () => {
  const inPartition = { ...testPartition, stamp };
  const claim = { generation: 12, ownerId: testPartition.topicId };
  expect(parseKey(generationKey(claim, Buffer.from('nonce')))).toEqual({ kind: 'generation', ...claim });
  expect(parseKey(metadataKey(stamp))).toEqual({ kind: 'metadata', stamp });
  expect(parseKey(tailKey(4, stamp))).toEqual({ kind: 'tail', brokerId: 4, stamp });
  expect(parseKey(manifestKey(testPartition, stamp))).toEqual({ kind: 'manifest', ...inPartition });
  expect(parseKey(segmentKey(testPartition, 50, stamp))).toEqual({ kind: 'segment', baseOffset: 50, ...inPartition });
  expect(parseKey(pageKey(testPartition, 50, stamp))).toEqual({ kind: 'page', baseOffset: 50, ...inPartition });
});

test('keys of other programs are not recognized', () => {
  const foreign = ['README', 'metadata/notes', `${segmentKey(testPartition, 0, stamp)}.bak`, `a/${metadataKey(stamp)}`];
  expect(foreign.map(parseKey)).toEqual(foreign.map(() => undefined));
});

test('keys sort in the order of their stamps', () => {
  const stamps = [{ ...stamp, generation: 10 }, { ...stamp, offset: 1000 }, { ...stamp, counter: 10 }, stamp];
  expect(stamps.toSorted(compareStamps)).toEqual(stamps.toReversed());
  expect(stamps.map(metadataKey).sort()).toEqual(stamps.toReversed().map(metadataKey));
});
