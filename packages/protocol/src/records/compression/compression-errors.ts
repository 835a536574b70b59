/** The errors that compression codecs throw for corrupt, unsupported or oversized input. */
import { errorMessage } from '@tidelog/base';
import { ErrorCode, ProtocolError } from '../../errors.ts';

class TooLargeError extends ProtocolError {}

export function corrupt(codec: string, detail: string, cause?: unknown): ProtocolError {
  return new ProtocolError(ErrorCode.CORRUPT_MESSAGE, `${codec}: ${detail}`, { cause });
}

/** Returns the error for a produced batch that the broker could decompress, but must not store. */
export function unsupported(codec: string, detail: string): ProtocolError {
  return new ProtocolError(ErrorCode.INVALID_RECORD, `${codec}: ${detail}`);
}

export function tooLarge(codec: string, maxOutputLength: number): ProtocolError {
  return new TooLargeError(
    ErrorCode.INVALID_RECORD,
    `${codec}: the decompressed size exceeds the limit of ${maxOutputLength} bytes`,
  );
}

/** Returns true if decompression failed because its output exceeds the limit. */
export function isTooLarge(error: unknown): boolean {
  return error instanceof TooLargeError;
}

/** Converts an error from a compression library to a ProtocolError. */
export function codecError(codec: string, error: unknown, maxOutputLength: number): ProtocolError {
  if (error instanceof ProtocolError) return error;
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ERR_BUFFER_TOO_LARGE') return tooLarge(codec, maxOutputLength);
  return corrupt(codec, errorMessage(error), error);
}
