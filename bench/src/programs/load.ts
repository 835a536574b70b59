/**
 * A client that costs next to nothing: it writes requests that were built before and counts the answers, keeping so
 * many in flight. Forked; takes one `LoadOrder` per message and answers with a `LoadResult`.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, TLSSocket } from 'node:tls';
import { testCa, writeLargeBuffersSeparately } from '@tidelog/core';
import { answerOrders } from '../support/answer-orders.ts';
import { FrameCounter } from '../support/frame-counter.ts';
import { fetchRequest, produceRequest, type Shape } from '../support/requests.ts';

export interface LoadOrder {
  readonly port: number;
  /** The server has the certificate of the tests. */
  readonly usesTls?: boolean;
  readonly topic: string;
  readonly shape: Shape;
  readonly kind: 'produce' | 'fetch';
  readonly requests: number;
  readonly inFlight: number;
  /** Requests a second at most; as many as are answered when absent. */
  readonly perSecond?: number;
  /** Where fetches begin; 0 when absent. */
  readonly firstBatch?: number;
  /** The next order for this port goes on over the same connection. */
  readonly keepsConnection?: boolean;
}

export interface LoadResult {
  readonly seconds: number;
  readonly records: number;
  readonly bytes: number;
}

const kept = new Map<number, Socket>();
/** A new buffer for each read would have V8 collect garbage on the processor that the broker needs. */
const readInto = Buffer.allocUnsafeSlow(65_536);

answerOrders(run);

async function run(order: LoadOrder): Promise<LoadResult> {
  const { topic, shape, requests, firstBatch = 0 } = order;
  const produce = produceRequest(topic, shape);
  const frames =
    order.kind === 'produce'
      ? (): Buffer => produce.frame
      : (i: number): Buffer =>
          fetchRequest(topic, {
            offset: (firstBatch + i) * produce.records,
            maxBytes: produce.batchBytes,
            clientId: shape.clientId,
          });
  const socket = kept.get(order.port) ?? (await open(order));
  const startedAt = performance.now();
  const received = await exchange(socket, frames, order);
  const seconds = (performance.now() - startedAt) / 1000;
  if (order.keepsConnection === true) kept.set(order.port, socket);
  else socket.destroy();
  const bytes = requests * produce.batchBytes;
  // A fetch that brought nothing, or a rejection, would be quick: what came back must hold what was asked for.
  if (order.kind === 'fetch' && received < bytes) throw new Error(`fetched ${received} of ${bytes} bytes`);
  return { seconds, records: requests * produce.records, bytes };
}

async function open({ port, usesTls = false }: LoadOrder): Promise<Socket> {
  const callback = (length: number): boolean => socket.emit('data', readInto.subarray(0, length));
  const to = { port, host: '127.0.0.1', onread: { buffer: readInto, callback } };
  const socket = usesTls ? connectTls({ ...to, ca: testCa }) : connect(to);
  if (socket instanceof TLSSocket) writeLargeBuffersSeparately(socket);
  // Whoever waits for answers hears that it has closed.
  socket.on('error', () => undefined).on('close', () => kept.delete(port));
  await once(socket, usesTls ? 'secureConnect' : 'connect');
  return socket.setNoDelay(true);
}

/** Resolves with the bytes received when the last answer is there. */
function exchange(socket: Socket, frame: (i: number) => Buffer, order: LoadOrder): Promise<number> {
  const { requests, inFlight, perSecond = Infinity } = order;
  const counter = new FrameCounter();
  let sent = 0;
  let answered = 0;
  let received = 0;
  const startedAt = performance.now();
  const allowed = (): number => Math.ceil(((performance.now() - startedAt) / 1000) * perSecond) + 1;
  return new Promise((resolve, reject) => {
    const send = (): void => {
      const upTo = Math.min(requests, answered + inFlight, allowed());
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
      if (answered === requests) resolve(received);
      else reject(new Error('the server closed the connection', { cause: socket.errored }));
    };
    const onData = (chunk: Buffer): void => {
      received += chunk.length;
      answered += counter.push(chunk);
      if (answered === requests) end();
      else if (sent - answered <= inFlight / 2) send();
    };
    socket.on('data', onData).on('close', end);
    send();
  });
}
