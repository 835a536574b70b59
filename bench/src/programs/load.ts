/**
 * Child process that generates load with minimal CPU use: it writes prebuilt requests, keeps a fixed number in flight,
 * and only counts the responses. Receives a `LoadJob` and returns a `LoadResult`.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { FrameCounter } from '../support/frame-counter.ts';
import { produceRequest, type Shape } from '../support/requests.ts';
import { serveJobs } from '../support/serve-jobs.ts';

export interface LoadJob {
  readonly port: number;
  readonly topic: string;
  readonly shape: Shape;
  readonly requests: number;
  readonly inFlight: number;
  /** Maximum requests per second. */
  readonly perSecond: number;
}

export interface LoadResult {
  readonly seconds: number;
  readonly records: number;
  readonly bytes: number;
}

serveJobs(async (job: LoadJob): Promise<LoadResult> => {
  const { frame, records, batchBytes } = produceRequest(job.topic, job.shape);
  const socket = connect({ port: job.port, host: '127.0.0.1', noDelay: true });
  await once(socket, 'connect');
  const startedAt = performance.now();
  await exchange(socket, frame, job);
  const seconds = (performance.now() - startedAt) / 1000;
  socket.destroy();
  return { seconds, records: job.requests * records, bytes: job.requests * batchBytes };
});

/** Sends the job's requests. Resolves once the last response has arrived. */
function exchange(socket: Socket, frame: Buffer, job: LoadJob): Promise<void> {
  const { requests, inFlight, perSecond } = job;
  const counter = new FrameCounter();
  let sent = 0;
  let completed = 0;
  const startedAt = performance.now();
  const allowed = (): number => Math.ceil(((performance.now() - startedAt) / 1000) * perSecond) + 1;
  return new Promise((resolve, reject) => {
    const send = (): void => {
      const upTo = Math.min(requests, completed + inFlight, allowed());
      if (upTo <= sent) return;
      socket.cork();
      for (; sent < upTo; sent++) socket.write(frame);
      socket.uncork();
    };
    const pace = setInterval(send, 2);
    const end = (): void => {
      clearInterval(pace);
      socket.off('data', onData).off('close', end);
      if (completed === requests) resolve();
      else reject(new Error('the server closed the connection', { cause: socket.errored }));
    };
    const onData = (chunk: Buffer): void => {
      completed += counter.push(chunk);
      if (completed === requests) end();
      else if (sent - completed <= inFlight / 2) send();
    };
    socket.on('data', onData).on('close', end);
    send();
  });
}
