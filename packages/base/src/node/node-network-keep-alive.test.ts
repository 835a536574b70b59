import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { NodeNetwork } from './node-network.ts';
import type { Socket } from '../world/world.ts';

const ignored = { onData: () => undefined, onClose: () => undefined };

/** Returns the seconds until the next keep-alive probe, for both ends of each connection to a loopback port. */
function secondsUntilProbes(port: number): number[] {
  const address = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const lines = readFileSync('/proc/net/tcp', 'utf8').split('\n');
  return lines.flatMap((line) => {
    // Timer 2 is the keep-alive timer, in hundredths of a second.
    const timer = line.includes(address) ? / 02:(\w{8}) /.exec(line)?.[1] : undefined;
    return timer === undefined ? [] : [Number.parseInt(timer, 16) / 100];
  });
}

test('both ends of an idle connection send a keep-alive probe within a minute', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the test reads /proc/net/tcp. Run it on Linux');
  const network = new NodeNetwork();
  const sockets: Socket[] = [];
  const add = (socket: Socket): void => {
    socket.handle(ignored);
    sockets.push(socket);
  };
  const listening = await network.listen({ host: '127.0.0.1', port: 0 }, add);
  // libuv accepts the first connections, and `acceptBursts` the others.
  for (let i = 0; i < 20; i++) add(network.connect({ host: '127.0.0.1', port: listening.port }));
  await expect.poll(() => secondsUntilProbes(listening.port).filter((seconds) => seconds <= 60)).toHaveLength(40);
  for (const socket of sockets) socket.destroy();
  await listening.close();
});
