/**
 * The table of a log's marker files. A marker is an empty file whose name holds its value, because a rename usually
 * works on a full disk. Markers record what only this replica knows, so the metadata log cannot replace them.
 * `LogMarkers` is their only writer. A test compares the table with docs/design/storage.md#markers.
 */
import type { LostRange } from './loss.ts';

/** The values of one log's markers. */
export interface Markers {
  readonly localStart: number | undefined;
  readonly lostSegments: readonly LostRange[];
  readonly remoteLog: number | undefined;
  readonly compactionEnd: number | undefined;
  readonly deleteHorizon: number | undefined;
  readonly lostEnd: boolean;
  readonly partialDownload: boolean;
}

export type MarkerKind = keyof Markers;

interface MarkerDefinition {
  /** The file name. Each placeholder stands for a number. */
  readonly name: string;
  readonly meaning: string;
  readonly written: string;
  readonly removed: string;
}

export const markerTable: Readonly<Record<MarkerKind, MarkerDefinition>> = {
  localStart: {
    name: 'local-start.<offset>',
    meaning: 'The first segment begins at or below this offset. Otherwise, a segment was lost.',
    written: 'Created at the first roll, or at once with tiering. Raised before the first segment is deleted.',
    removed: 'By a salvage, or if a full disk prevents raising it.',
  },
  lostSegments: {
    name: 'lost-segment.<from>-<to>',
    meaning: 'The segments with these offsets have disappeared. Compaction could otherwise hide the gap.',
    written: 'When the log finds the gap, normally at startup.',
    removed: 'When retention has passed the gap, and when the log is replaced or salvaged.',
  },
  remoteLog: {
    name: 'remote-log.<incarnation>',
    meaning: 'The records below the first segment are in this remote log.',
    written: 'Before the log deletes an uploaded segment, or restarts at the remote end.',
    removed: 'When that remote log is discarded.',
  },
  compactionEnd: {
    name: 'compaction-end.<offset>',
    meaning: 'Compaction has removed records in favor of records below this offset.',
    written: 'Raised before a cleaning, or before a follower appends compacted records. Lowered by an election.',
    removed: 'Never. It becomes 0 when the log is replaced.',
  },
  deleteHorizon: {
    name: 'delete-horizon.<time>',
    meaning: 'The first tombstone in the clean part expires then, so the cleaner must return.',
    written: 'After a cleaning that keeps tombstones.',
    removed: 'After a cleaning that keeps none.',
  },
  lostEnd: {
    name: 'lost-end',
    meaning: 'A download must still end the open transactions, even if the log has all records.',
    written: 'When an elected replica starts to download its lost end.',
    removed: 'Before the replica leads or follows.',
  },
  partialDownload: {
    name: 'partial-download',
    meaning: 'The log has only downloaded records, so it is not the only copy of any.',
    written: 'When a download has discarded the former log.',
    removed: 'Before the replica leads or follows.',
  },
};

const placeholder = /<\w+>/g;
const patterns = Object.entries(markerTable).map(([kind, { name }]) => {
  const source = name.replace('.', '\\.').replaceAll(placeholder, '(\\d{1,16})');
  return { kind: kind as MarkerKind, pattern: new RegExp(`^${source}$`) };
});

/** Returns undefined for a file that is not a marker. */
export function markerKindOf(fileName: string): MarkerKind | undefined {
  return patterns.find(({ pattern }) => pattern.test(fileName))?.kind;
}

/** Returns the names of the files that store the value of one kind. */
export function markerNames(markers: Markers, kind: MarkerKind): string[] {
  const { name } = markerTable[kind];
  const value = markers[kind];
  if (value === undefined || value === false) return [];
  if (value === true) return [name];
  if (typeof value === 'number') return [name.replace(placeholder, `${value}`)];
  return value.map(({ from, to }) => name.replace('<from>-<to>', `${from}-${to}`));
}

/** Reads the markers from a directory listing. A failed removal can leave two values, of which the higher counts. */
export function readMarkers(fileNames: readonly string[]): Markers {
  const byKind = Map.groupBy(fileNames, markerKindOf);
  const numbersOf = (kind: MarkerKind): number[][] =>
    (byKind.get(kind) ?? []).map((name) => name.split('.')[1]?.split('-').map(Number) ?? []);
  const highest = (kind: MarkerKind): number | undefined =>
    byKind.has(kind) ? Math.max(...numbersOf(kind).flat()) : undefined;
  return {
    localStart: highest('localStart'),
    lostSegments: numbersOf('lostSegments').map(([from = 0, to = 0]) => ({ from, to })),
    remoteLog: highest('remoteLog'),
    compactionEnd: highest('compactionEnd'),
    deleteHorizon: highest('deleteHorizon'),
    lostEnd: byKind.has('lostEnd'),
    partialDownload: byKind.has('partialDownload'),
  };
}

export const noMarkers: Markers = readMarkers([]);
