/**
 * Encodes and decodes the embedded consumer protocol: the subscription in a JoinGroup request and the assignment in a
 * SyncGroup response. Each is an int16 version followed by the message. Other members may use older or newer versions.
 */
import { Chunks } from '@tidelog/base';
import { ConsumerProtocolAssignment, ConsumerProtocolSubscription } from './data/consumer-protocol.ts';
import { ProtocolError } from './errors.ts';
import type { DecodeLimits, Message } from './schema/message.ts';

interface EmbeddedDecodeOptions {
  /** The newest version whose fields the caller needs. Defaults to the newest known version. */
  readonly newest?: number;
  readonly limits?: DecodeLimits;
}

export interface EmbeddedCodec<Value, Input> {
  /** Encodes the message with its version prefix. An unknown version is replaced by the nearest known one. */
  encode(input: Input, version?: number): Buffer;
  /** Decodes a message with its version prefix. Returns undefined if the bytes are empty or malformed. */
  decode(bytes: Buffer, options?: EmbeddedDecodeOptions): Value | undefined;
}

const versionBytes = 2;

function embeddedCodec<Value extends object, Input extends object>(
  message: Message<Value, Input>,
): EmbeddedCodec<Value, Input> {
  const { max } = message.versions;
  return {
    encode(input, version = max) {
      const known = Math.max(0, Math.min(version, max));
      const prefix = Buffer.alloc(versionBytes);
      prefix.writeInt16BE(known);
      return Buffer.concat([prefix, message.encode(input, known).toBuffer()]);
    },
    decode(bytes, { newest = max, limits } = {}) {
      const version = bytes.length < versionBytes ? -1 : bytes.readInt16BE(0);
      if (version < 0) return undefined;
      try {
        // A newer version can be decoded as an older one, because new versions only append fields.
        return message.decode(Chunks.of(bytes), Math.min(version, newest), versionBytes, limits);
      } catch (error) {
        if (error instanceof ProtocolError) return undefined;
        throw error;
      }
    },
  };
}

export const embeddedSubscription = embeddedCodec(ConsumerProtocolSubscription);
export const embeddedAssignment = embeddedCodec(ConsumerProtocolAssignment);
