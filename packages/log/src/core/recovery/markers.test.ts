import { expect, test } from 'vitest';
import { markerKindOf, markerNames, markerTable, noMarkers, readMarkers, type MarkerKind } from './markers.ts';

const kinds = Object.keys(markerTable) as MarkerKind[];

test('every marker is read from the name that it is written to', () => {
  const markers = {
    localStart: 0,
    lostSegments: [
      { from: 0, to: 4 },
      { from: 8, to: 12 },
    ],
    remoteLog: 1,
    compactionEnd: Number.MAX_SAFE_INTEGER,
    deleteHorizon: 1_772_374_033_305,
    lostEnd: true,
    partialDownload: true,
  };
  const names = kinds.flatMap((kind) => markerNames(markers, kind));
  expect(names.slice(0, 3)).toEqual(['local-start.0', 'lost-segment.0-4', 'lost-segment.8-12']);
  expect(readMarkers(names)).toEqual(markers);
});

test('a marker without a value has no file', () => {
  expect(kinds.flatMap((kind) => markerNames(noMarkers, kind))).toEqual([]);
});

test('the higher of two values counts', () => {
  expect(readMarkers(['local-start.9', 'local-start.10', 'local-start.2']).localStart).toBe(10);
});

test.for(['local-start', 'local-start.1.tmp', 'local-start-1', 'lost-segment.4', 'old-lost-end', 'partition.metadata'])(
  '%s is no marker',
  (name) => expect(markerKindOf(name)).toBeUndefined(),
);
