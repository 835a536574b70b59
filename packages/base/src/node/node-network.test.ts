import { expect, test } from 'vitest';
import { testNetworkContract } from '../testing/network-contract.ts';
import { gather, NodeNetwork } from './node-network.ts';
import { SeededRandom } from '../world/random.ts';
import { pause } from '../testing/loop-time.ts';

testNetworkContract('node network', () => ({
  network: new NodeNetwork(),
  host: '127.0.0.1',
  advance: () => pause(5),
}));

test('gather() preserves the bytes, coalesces small buffers and does not copy large ones', () => {
  const random = new SeededRandom(3);
  for (let round = 0; round < 300; round++) {
    const pieces = Array.from({ length: random.below(60) }, () => random.bytes(random.below(4) === 0 ? 5000 : 900));
    const gathered = gather(pieces);
    expect(Buffer.concat(gathered).equals(Buffer.concat(pieces))).toBe(true);
    for (const large of pieces.filter((piece) => piece.length === 5000)) expect(gathered.includes(large)).toBe(true);
    const large = pieces.filter((piece) => piece.length === 5000).length;
    expect(gathered.length).toBeLessThanOrEqual(2 * large + 2);
  }
});

test('a socket reads directly into the buffer from receiveBuffer() when one is provided', async () => {
  const network = new NodeNetwork();
  const sent = new SeededRandom(7).bytes(3_000_000);
  const listening = await network.listen({ host: '127.0.0.1', port: 0 }, (socket) => {
    const onData = (): void => {
      socket.write([sent]);
      socket.end();
    };
    socket.handle({ onData, onClose: () => undefined });
  });
  const received = Buffer.alloc(sent.length);
  let at = 0;
  let inPlace = 0;
  // The kernel decides where the read that crosses byte 1,000,000 ends.
  let providedFrom = 0;
  await new Promise<void>((resolve) => {
    const socket = network.connect({ host: '127.0.0.1', port: listening.port });
    socket.handle({
      onOpen: () => socket.write([Buffer.from('go')]),
      receiveBuffer: () => (at < 1_000_000 || at >= 2_000_000 ? undefined : received.subarray(at, 2_000_000)),
      onData(chunk) {
        if (chunk.buffer === received.buffer) inPlace += chunk.length;
        else received.set(chunk, at);
        at += chunk.length;
        if (providedFrom < 1_000_000) providedFrom = at;
      },
      onEnd: () => socket.end(),
      onClose: () => resolve(),
    });
  });
  expect(received.equals(sent)).toBe(true);
  expect(providedFrom).toBeLessThan(2_000_000);
  expect(inPlace).toBe(2_000_000 - providedFrom);
  await listening.close();
});
