/**
 * Child process that generates load with minimal CPU use: it writes prebuilt requests, keeps a fixed number in flight,
 * and only counts the responses. Receives a `LoadJob` and returns a `LoadResult`.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, TLSSocket } from 'node:tls';
import { testCa, writeLargeBuffersSeparately } from '@tidelog/core';
import { FrameCounter } from '../support/frame-counter.ts';
import { fetchRequest, produceRequest, type Shape } from '../support/requests.ts';
import { serveJobs } from '../support/serve-jobs.ts';

export interface LoadJob {
  readonly port: number;
  /** True to connect with TLS, trusting the test CA. */
  readonly usesTls?: boolean;
  readonly topic: string;
  readonly shape: Shape;
  readonly kind: 'produce' | 'fetch';
  readonly requests: number;
  readonly inFlight: number;
  /** Maximum requests per second. Unlimited by default. */
  readonly perSecond?: number;
  /** Index of the first batch to fetch. Defaults to 0. */
  readonly firstBatch?: number;
  /** True to keep the connection open for the next job on the same port. */
  readonly keepsConnection?: boolean;
}

export interface LoadResult {
  readonly seconds: number;
  readonly records: number;
  readonly bytes: number;
}

const kept = new Map<number, Socket>();
/**
 * One buffer that is reused for every read. With a new buffer per read, garbage collection in this process would take
 * CPU time away from the broker.
 */
const readInto = Buffer.allocUnsafeSlow(65_536);

serveJobs(run);

async function run(job: LoadJob): Promise<LoadResult> {
  const { topic, shape, requests, firstBatch = 0 } = job;
  const produce = produceRequest(topic, shape);
  const frames =
    job.kind === 'produce'
      ? (): Buffer => produce.frame
      : (i: number): Buffer =>
          fetchRequest(topic, {
            offset: (firstBatch + i) * produce.records,
            maxBytes: produce.batchBytes,
          });
  const socket = kept.get(job.port) ?? (await open(job));
  const startedAt = performance.now();
  const received = await exchange(socket, frames, job);
  const seconds = (performance.now() - startedAt) / 1000;
  if (job.keepsConnection === true) kept.set(job.port, socket);
  else socket.destroy();
  const bytes = requests * produce.batchBytes;
  // Empty or failed fetches would inflate the result, so check that the requested bytes arrived.
  if (job.kind === 'fetch' && received < bytes) throw new Error(`fetched ${received} of ${bytes} bytes`);
  return { seconds, records: requests * produce.records, bytes };
}

async function open({ port, usesTls = false }: LoadJob): Promise<Socket> {
  const callback = (length: number): boolean => socket.emit('data', readInto.subarray(0, length));
  const to = { port, host: '127.0.0.1', onread: { buffer: readInto, callback } };
  const socket = usesTls ? connectTls({ ...to, ca: testCa }) : connect(to);
  if (socket instanceof TLSSocket) writeLargeBuffersSeparately(socket);
  // Errors are reported through the 'close' event, which rejects the running job.
  socket.on('error', () => undefined).on('close', () => kept.delete(port));
  await once(socket, usesTls ? 'secureConnect' : 'connect');
  return socket.setNoDelay(true);
}

/** Sends the job's requests. Resolves with the number of bytes received once the last response has arrived. */
function exchange(socket: Socket, frame: (i: number) => Buffer, job: LoadJob): Promise<number> {
  const { requests, inFlight, perSecond = Infinity } = job;
  const counter = new FrameCounter();
  let sent = 0;
  let completed = 0;
  let received = 0;
  const startedAt = performance.now();
  const allowed = (): number => Math.ceil(((performance.now() - startedAt) / 1000) * perSecond) + 1;
  return new Promise((resolve, reject) => {
    const send = (): void => {
      const upTo = Math.min(requests, completed + inFlight, allowed());
      if (upTo <= sent) return;
      if (upTo - sent === 1) return void socket.write(frame(sent++));
      socket.cork();
      while (sent < upTo) socket.write(frame(sent++));
      socket.uncork();
    };
    const pace = perSecond === Infinity ? undefined : setInterval(send, 2);
    const end = (): void => {
      clearInterval(pace);
      socket.off('data', onData).off('close', end);
      if (completed === requests) resolve(received);
      else reject(new Error('the server closed the connection', { cause: socket.errored }));
    };
    const onData = (chunk: Buffer): void => {
      received += chunk.length;
      completed += counter.push(chunk);
      if (completed === requests) end();
      else if (sent - completed <= inFlight / 2) send();
    };
    socket.on('data', onData).on('close', end);
    send();
  });
}
