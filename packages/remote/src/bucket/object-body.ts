/** Gives uniform access to the body of an upload, which is either in memory or streamed. */
import { Chunks, crc32cOf, type ObjectBody, type ObjectSource } from '@tidelog/core';

export function sourceOf(body: ObjectBody): ObjectSource {
  if (!(body instanceof Chunks)) return body;
  return {
    size: body.byteLength,
    crc32c: crc32cOf(body),
    async *read() {
      yield body;
    },
  };
}

/** Copies the whole body into one buffer. */
export async function readBody(body: ObjectBody): Promise<Buffer> {
  if (body instanceof Chunks) return Buffer.concat(body.pieces);
  const pieces: Buffer[] = [];
  for await (const part of body.read()) pieces.push(...part.pieces);
  return Buffer.concat(pieces);
}
