/**
 * Selects the records of one batch to retain. It works incrementally, so that a large batch does not block the event
 * loop. A record is retained if it is the latest for its key and is not an expired tombstone. Records without a key are
 * removed. Records after the end of the key map are always retained.
 */
import { RecordCursor, type BatchHeader } from '@tidelog/protocol';
import type { KeyMap } from './key-map.ts';

export interface FilterOptions {
  readonly map: KeyMap;
  /** True if the batch's delete horizon has passed. */
  readonly dropTombstones: boolean;
}

export class RecordFilter {
  /** The retained byte ranges of the decompressed records, as a flat list of start and end positions. */
  readonly ranges: number[] = [];
  kept = 0;
  keptTombstones = false;
  maxTimestamp = -1;
  readonly payload: Buffer;
  readonly #cursor: RecordCursor;
  readonly #map: KeyMap;
  readonly #dropTombstones: boolean;

  constructor(payload: Buffer, header: BatchHeader, { map, dropTombstones }: FilterOptions) {
    this.payload = payload;
    this.#cursor = new RecordCursor(payload, header);
    this.#map = map;
    this.#dropTombstones = dropTombstones;
  }

  /** Processes up to `limit` records and returns true when done. Throws ProtocolError if the records are malformed. */
  run(limit: number): boolean {
    const cursor = this.#cursor;
    const { ranges } = this;
    for (let left = limit; left > 0; left--) {
      if (!cursor.next()) return true;
      if (!this.#stays()) continue;
      this.kept++;
      if (cursor.valueLength < 0) this.keptTombstones = true;
      if (cursor.timestamp > this.maxTimestamp) this.maxTimestamp = cursor.timestamp;
      if (ranges.length > 0 && ranges[ranges.length - 1] === cursor.start) ranges[ranges.length - 1] = cursor.end;
      else ranges.push(cursor.start, cursor.end);
    }
    return false;
  }

  #stays(): boolean {
    const { offset, bytes, keyAt, keyLength, valueLength } = this.#cursor;
    const map = this.#map;
    if (offset > map.latestOffset) return true;
    if (keyLength < 0 || (valueLength < 0 && this.#dropTombstones)) return false;
    return offset >= map.offsetOf(bytes, keyAt, keyAt + keyLength);
  }
}
