/** Adds the keys of one batch to the key map incrementally, so that a large batch does not block the event loop. */
import { RecordCursor, type BatchHeader } from '@tidelog/protocol';
import type { KeyMap } from './key-map.ts';

export type Collected = 'more' | 'done' | 'full';

export class KeyCollector {
  readonly #cursor: RecordCursor;
  readonly #map: KeyMap;
  readonly #from: number;

  /** Records below `from` are already clean and are skipped. */
  constructor(cursor: { payload: Buffer; header: BatchHeader }, { map, from }: { map: KeyMap; from: number }) {
    this.#cursor = new RecordCursor(cursor.payload, cursor.header);
    this.#map = map;
    this.#from = from;
  }

  /** Processes up to `limit` records. Throws ProtocolError if the records are malformed. */
  run(limit: number): Collected {
    const cursor = this.#cursor;
    const map = this.#map;
    for (let left = limit; left > 0; left--) {
      if (!cursor.next()) return 'done';
      const { offset, keyAt, keyLength, bytes } = cursor;
      if (keyLength < 0 || offset < this.#from) continue;
      if (!map.put(bytes, { start: keyAt, end: keyAt + keyLength, offset })) return 'full';
    }
    return 'more';
  }
}
