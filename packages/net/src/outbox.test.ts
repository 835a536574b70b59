import { NodeTimers, type Socket } from '@tidelog/core';
import { expect, test } from 'vitest';
import { Outbox } from './outbox.ts';
import { TurnFlush } from './turn-flush.ts';

test('sent callbacks run even if the socket buffer never drains completely', () => {
  const socket = {
    bufferedBytes: 0,
    write: (pieces: readonly Uint8Array[]): void => void (socket.bufferedBytes += Buffer.concat(pieces).length),
  };
  const turnFlush = new TurnFlush(new NodeTimers());
  const outbox = new Outbox({ socket: socket as Socket, turnFlush, maxUnreadBytes: 1000, onFlushed: () => undefined });
  const left: string[] = [];
  const send = (name: string): void => {
    outbox.push([Buffer.alloc(100)], [() => void left.push(name)]);
    outbox.flush();
  };
  send('first');
  socket.bufferedBytes -= 99;
  send('second');
  expect(left).toEqual([]);
  socket.bufferedBytes -= 100;
  send('third');
  expect(left).toEqual(['first']);
  socket.bufferedBytes = 0;
  outbox.onDrain();
  expect(left).toEqual(['first', 'second', 'third']);
});
