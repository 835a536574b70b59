import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { must, type Network, type Socket, type SocketHandlers } from '@tidelog/base';
import { expect, test } from 'vitest';
import { sleep, startListener, world } from '../testing/wire.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Delivers the first chunk of a large frame and returns a weak reference to its memory. */
function sendBeginning(handlers: SocketHandlers): WeakRef<ArrayBufferLike> {
  const chunk = Buffer.alloc(65_536);
  chunk.writeInt32BE(1_000_000);
  handlers.onData(chunk);
  return new WeakRef(chunk.buffer);
}

test('an incomplete frame is freed when the peer half-closes, even though the socket stays open', async () => {
  let handlers: SocketHandlers | undefined;
  const socket: Socket = {
    remoteAddress: '10.0.0.7',
    remotePort: 1,
    bufferedBytes: 100,
    handle: (given) => void (handlers = given),
    write: () => undefined,
    pause: () => undefined,
    resume: () => undefined,
    end: () => undefined,
    destroy: () => undefined,
  };
  const listen: Network['listen'] = (_options, onConnection) => {
    onConnection(socket);
    return Promise.resolve({ port: 1, close: () => Promise.resolve() });
  };
  const { listener } = await startListener({ world: { ...world, network: { listen, connect: () => socket } } });
  const sent = sendBeginning(must(handlers));
  handlers?.onEnd?.();
  await sleep(0);
  collect();
  const isKept = sent.deref() !== undefined;
  await listener.stop({ graceMs: 0 });
  expect(isKept).toBe(false);
});
