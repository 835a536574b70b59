/**
 * A minimal server that the produce and fetch benchmarks use as their baseline. It does only the work that no Node.js
 * broker could avoid. For produce, it receives the requests, verifies the CRC-32C of each batch, writes the batches to
 * a file with one writev per received chunk, and acknowledges them. For fetch, it reads the requested number of bytes
 * from that file and sends them.
 *
 * It runs as a child process, takes the file path as its argument, and reports its port to the parent. It does not
 * parse requests. Instead, the parent sends a `BaselineJob` message that describes the layout of the requests on
 * subsequent connections.
 */
import { closeSync, openSync, readSync, rmSync, writevSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { crc32c } from '@tidelog/core';

export interface BaselineJob {
  readonly kind: 'produce' | 'fetch';
  /** Offset of the batch within a request frame. */
  readonly batchAt: number;
  readonly batchBytes: number;
  readonly frameBytes: number;
}

const [, , path = ''] = process.argv;
const produceResponse = Buffer.concat([Buffer.from([0, 0, 0, 60]), Buffer.alloc(60)]);
const responses = Buffer.concat(Array.from({ length: 4096 }, () => produceResponse));
/** A batch's CRC is stored at byte 17 and covers everything after it. */
const crcAt = 17;

let job: BaselineJob = { kind: 'produce', batchAt: 0, batchBytes: 0, frameBytes: 0 };

process.on('message', (next: BaselineJob) => {
  job = next;
  process.send?.('ready');
});
process.on('disconnect', () => process.exit(0));

const onConnection = (socket: Socket): void => {
  socket.on('error', () => undefined);
  if (job.kind === 'produce') receive(socket, job);
  else serve(socket, job);
};
const server = createServer({ noDelay: true }, onConnection);
server.listen(0, '127.0.0.1', () => process.send?.(server.address()));

function receive(socket: Socket, { batchAt, batchBytes, frameBytes }: BaselineJob): void {
  // Use a new file for each job, because the broker also gets new logs. Overwriting pages that are already cached would
  // give the baseline an unfair advantage.
  rmSync(path, { force: true });
  const fd = openSync(path, 'wx');
  let position = 0;
  let at = 0;
  let crc = 0;
  let expected = 0;
  const header = Buffer.alloc(4);
  /** Adds the batch bytes of a chunk to `pieces` and verifies their CRC. Returns the number of completed batches. */
  const take = (chunk: Buffer, pieces: Buffer[]): number => {
    let acknowledged = 0;
    for (let i = 0; i < chunk.length;) {
      const inBatch = at - batchAt;
      if (inBatch < 0) {
        const skip = Math.min(-inBatch, chunk.length - i);
        at += skip;
        i += skip;
        continue;
      }
      const end = Math.min(chunk.length, i + batchBytes - inBatch);
      pieces.push(chunk.subarray(i, end));
      const headerEnd = Math.min(end, i + Math.max(0, crcAt + 4 - inBatch));
      for (; i < headerEnd; i++, at++) if (at - batchAt >= crcAt) header[at - batchAt - crcAt] = chunk[i] as number;
      if (at - batchAt === crcAt + 4) {
        expected = header.readUInt32BE(0);
        crc = 0;
      }
      if (i < end) crc = crc32c(chunk.subarray(i, end), crc);
      at += end - i;
      i = end;
      if (at - batchAt < batchBytes) continue;
      if (crc !== expected) throw new Error(`batch has CRC ${crc}, expected ${expected}`);
      acknowledged++;
      // The rest of the frame (empty tagged fields) is skipped together with the next frame's header.
      at -= frameBytes;
    }
    return acknowledged;
  };
  socket.on('data', (chunk: Buffer) => {
    const pieces: Buffer[] = [];
    const acknowledged = take(chunk, pieces);
    if (pieces.length > 0) {
      writevSync(fd, pieces, position);
      for (const piece of pieces) position += piece.length;
    }
    if (acknowledged > 0) socket.write(responses.subarray(0, acknowledged * produceResponse.length));
  });
  socket.on('close', () => closeSync(fd));
}

function serve(socket: Socket, { batchBytes, frameBytes }: BaselineJob): void {
  const fd = openSync(path, 'r');
  const size = batchBytes + 64;
  let position = 0;
  let bytes = 0;
  socket.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    for (; bytes >= frameBytes; bytes -= frameBytes) {
      const response = Buffer.allocUnsafe(4 + size);
      response.writeInt32BE(size, 0);
      readSync(fd, response, 68, batchBytes, position);
      position += batchBytes;
      socket.write(response);
    }
  });
  socket.on('close', () => closeSync(fd));
}
