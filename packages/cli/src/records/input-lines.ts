/** Splits the input of `tidelog produce` into lines. They stay bytes, so data that is not valid UTF-8 is preserved. */
import type { TextDecoder } from 'node:util';
import { invalidTextError, textDecoderOf } from '@tidelog/base/text-file';

type Input = AsyncIterable<Buffer | string>;

const lineFeed = 0x0a;
const carriageReturn = 0x0d;
const utf8Mark = Buffer.from('\ufeff');
/** No byte order mark starts with a lower byte. */
const markStartMin = 0xef;

/**
 * Yields the lines of a stream without their endings, which are LF, CRLF or CR, as in kafka-console-producer.
 * Throws as soon as a line exceeds `maxBytes`.
 */
export async function* linesOf(stream: Input, maxBytes = Infinity): AsyncGenerator<Buffer, void, undefined> {
  for await (const lines of linesByChunkOf(stream, maxBytes)) yield* lines;
}

/** Like `linesOf`, but faster, because only each chunk is awaited. Read all lines of a chunk before the next. */
export async function* linesByChunkOf(stream: Input, maxBytes: number): AsyncGenerator<Iterable<Buffer>> {
  const line = new LimitedBytes(maxBytes);
  let isAfterReturn = false;
  function* split(chunk: Buffer): Generator<Buffer> {
    let nextFeed = -1;
    let nextReturn = -1;
    for (let start = 0; start < chunk.length;) {
      if (nextFeed < start) nextFeed = indexOrEnd(chunk, lineFeed, start);
      if (nextReturn < start) nextReturn = indexOrEnd(chunk, carriageReturn, start);
      const end = Math.min(nextFeed, nextReturn);
      const completesEnding = isAfterReturn && chunk[start] === lineFeed;
      isAfterReturn = chunk[end] === carriageReturn;
      if (end > start) line.add(chunk.subarray(start, end));
      start = end + 1;
      if (end < chunk.length && !completesEnding) yield line.take();
    }
  }
  for await (const chunk of withoutByteOrderMark(stream)) yield split(chunk);
  const last = line.take();
  if (last.length > 0) yield [last];
}

function indexOrEnd(chunk: Buffer, byte: number, start: number): number {
  const index = chunk.indexOf(byte, start);
  return index < 0 ? chunk.length : index;
}

/** Returns all bytes of a stream. Throws as soon as they exceed `maxBytes`. */
export async function wholeOf(stream: Input, maxBytes: number): Promise<Buffer> {
  const whole = new LimitedBytes(maxBytes);
  for await (const piece of stream) whole.add(Buffer.from(piece));
  return whole.take();
}

/** The input of one record is too large to be read. */
export class InputTooLargeError extends Error {}

class LimitedBytes {
  readonly #maxBytes: number;
  #pieces: Buffer[] = [];
  #length = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  add(piece: Buffer): void {
    this.#length += piece.length;
    if (this.#length > this.#maxBytes) throw new InputTooLargeError(`it exceeds the limit of ${this.#maxBytes} bytes`);
    if (piece.length > 0) this.#pieces.push(piece);
  }

  take(): Buffer {
    const bytes = this.#pieces.length === 1 ? (this.#pieces[0] as Buffer) : Buffer.concat(this.#pieces);
    this.#pieces = [];
    this.#length = 0;
    return bytes;
  }
}

/** Removes a byte order mark, and converts the stream to UTF-8 if the mark declares UTF-16. */
async function* withoutByteOrderMark(stream: Input): AsyncGenerator<Buffer, void, undefined> {
  let head: Buffer | undefined = Buffer.alloc(0);
  let utf16: TextDecoder | undefined;
  for await (const piece of stream) {
    let chunk: Buffer = typeof piece === 'string' ? Buffer.from(piece) : piece;
    if (head !== undefined) {
      head = chunk = Buffer.concat([head, chunk]);
      // A short line from the keyboard must not wait for more input.
      if (head.length < utf8Mark.length && (head[0] ?? markStartMin) >= markStartMin) continue;
      head = undefined;
      utf16 = utf16DecoderOf(chunk);
      if (chunk.subarray(0, utf8Mark.length).equals(utf8Mark)) chunk = chunk.subarray(utf8Mark.length);
    }
    yield utf16 === undefined ? chunk : toUtf8(utf16, chunk);
  }
  if (utf16 !== undefined) yield toUtf8(utf16, undefined);
  // A mark alone is an empty file.
  else if (head !== undefined && utf16DecoderOf(head) === undefined) yield head;
}

function utf16DecoderOf(head: Buffer): TextDecoder | undefined {
  const decoder = textDecoderOf(head);
  return decoder.encoding === 'utf-8' ? undefined : decoder;
}

/** Without a chunk, ends the stream. */
function toUtf8(decoder: TextDecoder, chunk: Buffer | undefined): Buffer {
  try {
    return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
  } catch {
    throw invalidTextError('the input from this line on');
  }
}
