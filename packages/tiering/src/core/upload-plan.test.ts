import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { planUpload } from './upload-plan.ts';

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
