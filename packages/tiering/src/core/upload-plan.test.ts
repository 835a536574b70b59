import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { manifestEpochs, planUpload } from './upload-plan.ts';

const segment = { baseOffset: 0, nextOffset: 10, sizeInBytes: 100 };
const pointer = { ...initialRemotePointer, endOffset: 10, sizeInBytes: 100, cleanPoint: 5, deleteHorizon: 1000 };
const history = { cannotAppend: false, mayReplace: true, trimmedTo: 0 };

test.each([
  { leader: 'is compacted as far as the remote log', cleanPoint: 5, deleteHorizon: 1000, replaces: false },
  { leader: 'is compacted less far', cleanPoint: 3, deleteHorizon: 0, replaces: false },
  { leader: 'is compacted further', cleanPoint: 8, deleteHorizon: 1000, replaces: true },
  { leader: 'is compacted beyond the remote end', cleanPoint: 12, deleteHorizon: 1000, replaces: true },
  { leader: 'has removed its first tombstones', cleanPoint: 5, deleteHorizon: 2000, replaces: true },
  { leader: 'has removed all tombstones', cleanPoint: 5, deleteHorizon: 0, replaces: true },
])(
  'a log of unchanged size that $leader is uploaded once more: $replaces',
  ({ cleanPoint, deleteHorizon, replaces }) => {
    const log = {
      logStartOffset: 0,
      mayCopy: true,
      isWhole: true,
      isCleaning: false,
      compaction: { cleanPoint, deleteHorizon },
      sealedSegments: (from: number) => (from < segment.nextOffset ? [segment] : []),
      bytesBelow: () => segment.sizeInBytes,
    };
    const plan = planUpload(pointer, log, history);
    expect(plan?.kind).toBe(replaces ? 'replace' : undefined);
    expect(planUpload({ ...pointer, ...plan?.compaction }, log, history)).toBeUndefined();
  },
);

test.each([
  { trimmedTo: 0, sizeInBytes: 100, kind: 'trim' },
  { trimmedTo: 4, sizeInBytes: 60, kind: undefined },
  { trimmedTo: 4, sizeInBytes: 100, kind: 'replace' },
])('expired segments cause an upload only if a trim has not removed them: %j', ({ trimmedTo, sizeInBytes, kind }) => {
  const log = {
    logStartOffset: 4,
    mayCopy: true,
    isWhole: true,
    isCleaning: false,
    compaction: pointer,
    sealedSegments: (from: number) => (from < segment.nextOffset ? [segment] : []),
    bytesBelow: () => 60,
  };
  expect(planUpload({ ...pointer, startOffset: 4, sizeInBytes }, log, { ...history, trimmedTo })?.kind).toBe(kind);
});

/** Returns a log whose sealed segments have ten offsets each. */
function logWith(sizes: readonly number[]) {
  const segments = sizes.map((sizeInBytes, index) => ({
    baseOffset: 10 * index,
    nextOffset: 10 * (index + 1),
    sizeInBytes,
  }));
  return {
    logStartOffset: 0,
    mayCopy: true,
    isWhole: false,
    isCleaning: false,
    compaction: pointer,
    sealedSegments: (from: number) => segments.filter(({ nextOffset }) => nextOffset > from),
    bytesBelow: () => pointer.sizeInBytes,
  };
}

const compacted = { isWhole: true };
const hasGap = { cannotAppend: true };

test.for<readonly [string, { log?: object; remote?: object; earlier?: object }, string | undefined]>([
  ['continues the remote log', {}, 'append 10,20 from 0'],
  ['starts at the remote end', { log: { logStartOffset: 10 } }, 'append 10,20 from 0'],
  ['starts after the remote end', { log: { logStartOffset: 20 } }, 'replace 20 from 20'],
  ['has no remote log', { remote: initialRemotePointer }, 'replace 0,10,20 from 0'],
  ['may lack uploaded records', { earlier: hasGap }, 'append 10,20 from 0'],
  ['is compacted', { log: compacted }, 'append 10,20 from 0'],
  ['is compacted beyond the remote end', { log: compacted, earlier: hasGap }, 'replace 0,10,20 from 0'],
  ['is being compacted beyond it', { log: { ...compacted, isCleaning: true }, earlier: hasGap }, undefined],
  ['would shorten the remote log', { log: compacted, earlier: hasGap, remote: { endOffset: 31 } }, undefined],
  ['must not be copied', { log: { ...compacted, mayCopy: false }, earlier: hasGap }, undefined],
  ['has nothing to upload', { log: { ...logWith([]), ...compacted }, remote: initialRemotePointer }, undefined],
  ['was emptied before its upload', { log: logWith([]), remote: { startOffset: 10, sizeInBytes: 0 } }, 'trim  from 10'],
])('the next upload of a log that %s', ([, { log, remote, earlier }, expected]) => {
  const plan = planUpload(
    { ...pointer, ...remote },
    { ...logWith([100, 100, 100]), ...log },
    { ...history, ...earlier },
  );
  expect(plan && `${plan.kind} ${plan.segments.map((one) => one.baseOffset).join()} from ${plan.startOffset}`).toBe(
    expected,
  );
});

test.for([
  { mebibytes: 1, count: 16 },
  { mebibytes: 64, count: 2 },
  { mebibytes: 1024, count: 1 },
])('one step uploads $count segments of $mebibytes MiB', ({ mebibytes, count }) => {
  const log = logWith(Array.from({ length: 20 }, () => mebibytes * 2 ** 20));
  expect(planUpload(pointer, log, history)?.segments).toHaveLength(count);
});

test('a manifest has the leader epochs of its offsets, and prefers the uploaded ones', () => {
  const at = (epoch: number, startOffset: number) => ({ epoch, startOffset });
  const uploaded = [at(0, 0), at(1, 5), at(2, 8)];
  const local = [at(2, 10), at(3, 15), at(4, 20)];
  expect(manifestEpochs({ uploaded, local }, { startOffset: 5, endOffset: 20 })).toEqual([
    at(1, 5),
    at(2, 8),
    at(3, 15),
  ]);
  expect(manifestEpochs({ uploaded: [], local: uploaded }, { startOffset: 0, endOffset: 20 })).toEqual(uploaded);
});
