/** Gives uniform access to the body of an upload, which is either in memory or streamed. */
import { Chunks, type ObjectBody } from '@tidelog/base';

/** A body in memory is split into parts of this size, so that hashing one part does not block the event loop. */
const partBytes = 1024 * 1024;

export async function* partsOf(body: ObjectBody, purpose?: 'checksum'): AsyncGenerator<Chunks> {
  if (!(body instanceof Chunks)) {
    yield* body.read(purpose);
    return;
  }
  for (let at = 0; at < body.byteLength; at += partBytes) {
    yield body.slice(at, Math.min(at + partBytes, body.byteLength));
  }
}

/** Copies the whole body into one buffer. */
export async function readBody(body: ObjectBody): Promise<Buffer> {
  const parts: Chunks[] = [];
  for await (const part of partsOf(body)) parts.push(part);
  return Buffer.concat(Chunks.join(parts).pieces);
}
