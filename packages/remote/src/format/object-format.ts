/**
 * A versioned and checksummed envelope for the structured parts of objects. The payload is a message in Kafka's wire
 * encoding, so a later release can add tagged fields without a new version.
 *
 *   0 magic, 4 ASCII characters | 4 crc32c u32 of all that follows | 8 version i16 | 10 length u32 | 14 payload
 */
import { assert, BucketError, Chunks, crc32c, crc32cOf, unknownFormat } from '@tidelog/base';
import { ProtocolError, type Message } from '@tidelog/protocol';

const headerBytes = 14;
const crcStart = 8;
const magicBytes = 4;
/** The byte positions of the fields. */
const headerField = { crc: 4, version: 8, length: 10 } as const;

export class ObjectFormat<Value, Input> {
  readonly #magic: string;
  readonly #message: Message<Value, Input>;

  constructor(magic: string, message: Message<Value, Input>) {
    assert(magic.length === magicBytes, 'the magic has four characters');
    this.#magic = magic;
    this.#message = message;
  }

  encode(value: Input): Chunks {
    const version = this.#message.versions.max;
    const payload = this.#message.encode(value, version);
    const header = Buffer.alloc(headerBytes);
    header.write(this.#magic, 'latin1');
    header.writeInt16BE(version, headerField.version);
    header.writeUInt32BE(payload.byteLength, headerField.length);
    const bytes = Chunks.of(header, ...payload.pieces);
    header.writeUInt32BE(crc32cOf(bytes, crcStart), headerField.crc);
    return bytes;
  }

  /** Returns the size of the envelope that starts with these bytes. The first 14 bytes suffice. */
  sizeOf(key: string, bytes: Buffer): number {
    if (bytes.length < headerBytes || bytes.toString('latin1', 0, magicBytes) !== this.#magic) {
      throw this.#corrupt(key, 'has no valid header');
    }
    return headerBytes + bytes.readUInt32BE(headerField.length);
  }

  /** Decodes the envelope at the start of `bytes` and ignores what follows it. Throws BucketError. */
  decode(key: string, bytes: Buffer): Value {
    const size = this.sizeOf(key, bytes);
    if (bytes.length < size) throw this.#corrupt(key, `is truncated: expected ${size} bytes, found ${bytes.length}`);
    if (crc32c(bytes.subarray(crcStart, size)) !== bytes.readUInt32BE(headerField.crc))
      throw this.#corrupt(key, 'fails its checksum');
    const version = bytes.readInt16BE(headerField.version);
    const { name, versions } = this.#message;
    if (version < versions.min || version > versions.max)
      throw new BucketError('unknownFormat', key, unknownFormat(`the ${name}`, version));
    try {
      return this.#message.decode(Chunks.of(bytes.subarray(headerBytes, size)), version);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      throw this.#corrupt(key, `cannot be decoded (${error.detail})`);
    }
  }

  #corrupt(key: string, problem: string): BucketError {
    return new BucketError('corrupt', key, `the ${this.#message.name} ${problem}`);
  }
}
