import { NodeTimers, type Socket } from '@tidelog/base';
import { expect, test } from 'vitest';
import { ByteBudget } from './byte-budget.ts';
import { FlushScheduler } from './flush-scheduler.ts';
import { Outbox } from './outbox.ts';

test('write callbacks run even if the socket buffer never drains completely', () => {
  const socket = {
    bufferedBytes: 0,
    write: (pieces: readonly Uint8Array[]): void => void (socket.bufferedBytes += Buffer.concat(pieces).length),
  };
  const flushScheduler = new FlushScheduler(new NodeTimers());
  const outbox = new Outbox({
    socket: socket as Socket,
    flushScheduler,
    maxUnreadBytes: 1000,
    onFlushed: () => undefined,
  });
  const sent: string[] = [];
  const send = (name: string): void => {
    outbox.push([Buffer.alloc(100)], [() => void sent.push(name)]);
    outbox.flush();
  };
  send('first');
  socket.bufferedBytes -= 99;
  send('second');
  expect(sent).toEqual([]);
  socket.bufferedBytes -= 100;
  send('third');
  expect(sent).toEqual(['first']);
  socket.bufferedBytes = 0;
  outbox.onDrain();
  expect(sent).toEqual(['first', 'second', 'third']);
});

test('a closed connection holds no response memory, even if its socket still counts unsent bytes', () => {
  const socket = { bufferedBytes: 0, write: (): void => void (socket.bufferedBytes = 100) };
  const responseBytes = new ByteBudget(1000);
  const outbox = new Outbox({
    socket: socket as unknown as Socket,
    flushScheduler: new FlushScheduler(new NodeTimers()),
    maxUnreadBytes: 1000,
    responseBytes,
    onFlushed: () => undefined,
  });
  outbox.push([Buffer.alloc(100)]);
  outbox.flush();
  expect(responseBytes.used).toBe(100);
  outbox.onClosed();
  outbox.discard();
  expect(responseBytes.used).toBe(0);
});
