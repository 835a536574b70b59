/**
 * The limit program of the produce and fetch benchmarks: a server that does only the work that no Node.js broker could
 * avoid. For produce, it receives the requests, verifies the CRC-32C of each batch, writes the batches to a file and
 * acknowledges them. For fetch, it sends the requested number of bytes from that file.
 *
 * It runs as a child process and reports its port to the parent. It does not parse requests. Instead, the parent sends
 * a `BaselineJob` message that describes the requests on subsequent connections.
 */
import { dlopen } from 'node:ffi';
import { closeSync, openSync, readSync, writeSync, writevSync } from 'node:fs';
import { createServer, Socket, type OnReadOpts, type SocketConstructorOpts } from 'node:net';
import { crc32c } from '@tidelog/core';

export interface BaselineJob {
  readonly kind: 'produce' | 'fetch';
  /** The file that a produce job creates and a fetch job reads. */
  readonly path: string;
  /** Offset of the batch within a request frame. */
  readonly batchAt: number;
  readonly batchBytes: number;
  readonly frameBytes: number;
}

const produceResponse = Buffer.concat([Buffer.from([0, 0, 0, 60]), Buffer.alloc(60)]);
const responses = Buffer.concat(Array.from({ length: 4096 }, () => produceResponse));
const fetchHeaderBytes = 68;
/** A batch's CRC is stored at byte 17 and covers everything after it. */
const crcAt = 17;
/** The size of a read. It is large enough to amortize the system calls and small enough to stay in the CPU's cache. */
const readBytes = 512 << 10;

/** Batches of this size or more are fetched with sendfile, which is cheaper than copying them. */
const sendfileBytes = 128 << 10;

let job: BaselineJob;

process.on('message', (next: BaselineJob) => {
  job = next;
  process.send?.('ready');
});
process.on('disconnect', () => process.exit(0));

const server = createServer({ noDelay: true, pauseOnConnect: true }, (accepted) => {
  const socket = job.kind === 'produce' ? receive(accepted, job) : serve(accepted, job);
  socket.on('error', () => undefined).resume();
});
server.listen(0, '127.0.0.1', () => process.send?.(server.address()));

/** Reads into one reused buffer that holds a whole number of frames, so that no batch is ever split or copied. */
function receive(accepted: Socket, { path, batchAt, batchBytes, frameBytes }: BaselineJob): Socket {
  const fd = openSync(path, 'wx');
  const frames = Buffer.allocUnsafeSlow(Math.ceil(readBytes / frameBytes) * frameBytes);
  let received = 0;
  let processed = 0;
  const callback = (length: number): boolean => {
    received += length;
    const batches: Buffer[] = [];
    for (; processed + frameBytes <= received; processed += frameBytes) {
      const batch = frames.subarray(processed + batchAt, processed + batchAt + batchBytes);
      if (crc32c(batch.subarray(crcAt + 4)) !== batch.readUInt32BE(crcAt)) throw new Error('a batch has a wrong CRC');
      batches.push(batch);
    }
    if (batches.length === 0) return true;
    writevSync(fd, batches);
    socket.write(responses.subarray(0, batches.length * produceResponse.length));
    if (processed === received) processed = received = 0;
    return true;
  };
  const socket = readingInPlace(accepted, { buffer: () => frames.subarray(received), callback });
  return socket.on('close', () => closeSync(fd));
}

/** Node.js has no `onread` option for accepted connections, so this function moves the handle to a new socket. */
function readingInPlace(accepted: Socket, onread: OnReadOpts): Socket {
  const handle: unknown = Reflect.get(accepted, '_handle');
  return new Socket({ handle, onread } as SocketConstructorOpts);
}

function serve(socket: Socket, { path, batchBytes, frameBytes }: BaselineJob): Socket {
  const fd = openSync(path, 'r');
  // A blocking socket needs no extra work when its buffer is full.
  const handle = Reflect.get(socket, '_handle') as { readonly fd: number; setBlocking(isBlocking: boolean): void };
  handle.setBlocking(true);
  const respond = (batchBytes < sendfileBytes ? copyingResponder : sendfileResponder)(handle.fd, fd, batchBytes);
  let position = 0;
  let bytes = 0;
  socket.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    const requests = Math.floor(bytes / frameBytes);
    respond(position, requests);
    bytes -= requests * frameBytes;
    position += requests * batchBytes;
  });
  return socket.on('close', () => closeSync(fd));
}

/** Responds to consecutive requests, the first of which is for the batch at `position`. */
type Responder = (position: number, requests: number) => void;

/** Reads the batches into one reused buffer and sends their responses with one write. */
function copyingResponder(socket: number, file: number, batchBytes: number): Responder {
  const responseBytes = fetchHeaderBytes + batchBytes;
  let responses = Buffer.alloc(0);
  return (position, requests) => {
    const length = requests * responseBytes;
    if (responses.length < length) responses = Buffer.alloc(length);
    for (let i = 0; i < requests; i++) {
      responses.writeInt32BE(responseBytes - 4, i * responseBytes);
      readSync(file, responses, i * responseBytes + fetchHeaderBytes, batchBytes, position + i * batchBytes);
    }
    for (let written = 0; written < length;) written += writeSync(socket, responses, written, length - written);
  };
}

function sendfileResponder(socket: number, file: number, batchBytes: number): Responder {
  const signatures = { sendfile: { arguments: ['i32', 'i32', 'pointer', 'i64'], return: 'i64' } } as const;
  const { sendfile } = dlopen(null, signatures).functions;
  const offset = Buffer.alloc(8);
  const header = Buffer.alloc(fetchHeaderBytes);
  header.writeInt32BE(fetchHeaderBytes + batchBytes - 4, 0);
  return (position, requests) => {
    for (let i = 0; i < requests; i++) {
      writeSync(socket, header);
      offset.writeBigInt64LE(BigInt(position + i * batchBytes));
      const sent = Number(sendfile(socket, file, offset, BigInt(batchBytes)));
      if (sent < batchBytes) throw new Error('sendfile failed');
    }
  };
}
