/**
 * A stamp makes an object's key unique and records the metadata offset that its writer had applied. The garbage
 * collector compares stamps with the metadata to decide whether an unreferenced object can still be committed.
 */
import type { Random } from '@tidelog/base';

export interface Stamp {
  /** The cluster's generation. Each restore starts a new one. */
  readonly generation: number;
  /** The offset of the last metadata record that the writer had applied. */
  readonly offset: number;
  readonly counter: number;
  /** A random ID of the writing process, so that two processes never write the same key. */
  readonly writer: string;
}

/** The width of each number in a key. */
const keyDigits = { generation: 6, sequence: 12, stampOffset: 16, counter: 10, baseOffset: 20 } as const;
const writerIdBytes = 4;

/** Issues the stamps of one process. */
export class Stamps {
  readonly #writer: string;
  #counter = 0;

  constructor(random: Random) {
    this.#writer = random.bytes(writerIdBytes).toString('hex');
  }

  next({ generation, offset }: Pick<Stamp, 'generation' | 'offset'>): Stamp {
    return { generation, offset, counter: this.#counter++, writer: this.#writer };
  }
}

/** Formats a stamp with fixed widths, so that keys sort in the order of their stamps. */
export function formatStamp({ generation, offset, counter, writer }: Stamp): string {
  return `${padded(generation, 'generation')}-${padded(offset, 'stampOffset')}-${padded(counter, 'counter')}-${writer}`;
}

export function parseStamp(text: string): Stamp | undefined {
  const [, generation, offset, counter, writer] = /^(\d{6})-(\d{16})-(\d{10})-([\da-f]{8})$/.exec(text) ?? [];
  if (writer === undefined) return undefined;
  return { generation: Number(generation), offset: Number(offset), counter: Number(counter), writer };
}

export function compareStamps(a: Stamp, b: Stamp): number {
  const byWriter = Number(a.writer > b.writer) - Number(a.writer < b.writer);
  return a.generation - b.generation || a.offset - b.offset || a.counter - b.counter || byWriter;
}

export function padded(value: number, field: keyof typeof keyDigits): string {
  return String(value).padStart(keyDigits[field], '0');
}
