/**
 * Contract tests that both the Node.js and the simulated `Network` must pass. They cover only behavior that callers
 * rely on: ordered and complete delivery, backpressure, close notifications, and errors reported through `onClose`.
 */
import { expect, test } from 'vitest';
import type { ListeningSocket, Network, Socket, SocketHandlers } from '../world/world.ts';

export interface NetworkUnderTest {
  readonly network: Network;
  /** The host name or address that the tests listen on and connect to. */
  readonly host: string;
  /** Advances real or simulated time by a few milliseconds. */
  advance(): Promise<void>;
}

/** Registers the contract tests. `make` returns a new network for each test. */
export function testNetworkContract(name: string, make: () => NetworkUnderTest): void {
  test(`${name}: bytes arrive complete and in order in both directions`, async () => {
    const { left, right, until, close } = await pair(make());
    const sent = Array.from({ length: 300 }, (_, i) => Buffer.alloc(i * 17, i));
    left.socket.write(sent.slice(0, 200));
    for (const piece of sent.slice(200)) left.socket.write([piece]);
    right.socket.write([Buffer.from('hello '), Buffer.alloc(0), Buffer.from('there')]);
    const expected = Buffer.concat(sent);
    await until(() => right.bytes() === expected.length && left.bytes() === 11);
    expect(right.content().equals(expected)).toBe(true);
    expect(left.content().toString()).toBe('hello there');
    await close();
  });

  test(`${name}: a mix of large and small buffers arrives in order in both directions`, async () => {
    const { left, right, until, close } = await pair(make());
    const sizes = [100, 400_000, 200_000, 70_000, 70_000, 1, 300_000, 3000];
    const sent = sizes.map((size, i) => Buffer.alloc(size, i));
    const expected = Buffer.concat([...sent, ...sent, ...sent]);
    for (const { socket } of [left, right]) for (let i = 0; i < 3; i++) socket.write(sent);
    await until(() => left.bytes() === expected.length && right.bytes() === expected.length);
    expect(left.content().equals(expected)).toBe(true);
    expect(right.content().equals(expected)).toBe(true);
    await close();
  });

  test(`${name}: a paused socket applies backpressure to the writer until it resumes`, async () => {
    const { left, right, until, advance, close } = await pair(make());
    const total = 16 * 1024 * 1024;
    const ways = [
      { from: left, to: right },
      { from: right, to: left },
    ];
    for (const { from, to } of ways) {
      to.socket.pause();
      await advance();
      from.socket.write([Buffer.alloc(total, 7)]);
      for (let i = 0; i < 20; i++) await advance();
      expect(to.bytes()).toBeLessThan(200_000);
      expect(from.socket.bufferedBytes).toBeGreaterThan(0);
      expect(from.drains).toBe(0);
      to.socket.resume();
      await until(() => to.bytes() === total && from.drains === 1);
      expect(from.socket.bufferedBytes).toBe(0);
    }
    await close();
  });

  test(`${name}: end() flushes pending data, and the peer gets onEnd before onClose`, async () => {
    const { left, right, until, close } = await pair(make());
    left.socket.write([Buffer.alloc(500_000, 1)]);
    left.socket.end();
    await until(() => right.ended);
    expect(right.bytes()).toBe(500_000);
    right.socket.end();
    await until(() => right.closed && left.closed);
    expect(left.reason).toBeUndefined();
    expect(right.reason).toBeUndefined();
    await close();
  });

  test(`${name}: destroy() closes immediately, and no handler is called after onClose`, async () => {
    const { left, right, until, advance, close } = await pair(make());
    right.socket.write([Buffer.from('late')]);
    left.socket.destroy(new Error('enough'));
    left.socket.write([Buffer.from('discarded')]);
    await until(() => left.closed && (right.closed || right.ended));
    expect(left.reason?.message).toBe('enough');
    right.socket.destroy();
    await until(() => right.closed);
    await advance();
    expect(left.callsAfterClose + right.callsAfterClose).toBe(0);
    await close();
  });

  test(`${name}: a failed connection attempt calls onClose with an error`, async () => {
    const under = make();
    const listening = await under.network.listen({ host: under.host, port: 0 }, () => undefined);
    await listening.close();
    const probe = new Probe(under.network.connect({ host: under.host, port: listening.port, timeoutMs: 60_000 }));
    await untilOf(under)(() => probe.closed);
    expect(probe.opened).toBe(false);
    expect(probe.reason).toBeInstanceOf(Error);
  });

  test(`${name}: data written while connecting is sent once the connection is established`, async () => {
    const under = make();
    const accepted: Probe[] = [];
    const listening = await listen(under, accepted);
    const early = new Probe(under.network.connect({ host: under.host, port: listening.port }));
    early.socket.write([Buffer.from('early')]);
    await untilOf(under)(() => accepted[0]?.bytes() === 5);
    early.socket.destroy();
    accepted[0]?.socket.destroy();
    await listening.close();
  });

  test(`${name}: a listener holds its port, and closing it rejects only new connections`, async () => {
    const under = make();
    const accepted: Probe[] = [];
    const listening = await listen(under, accepted);
    await expect(under.network.listen({ host: under.host, port: listening.port }, () => undefined)).rejects.toThrow();
    const client = new Probe(under.network.connect({ host: under.host, port: listening.port }));
    const until = untilOf(under);
    await until(() => client.opened && accepted.length === 1);
    await listening.close();
    client.socket.write([Buffer.from('still here')]);
    await until(() => accepted[0]?.bytes() === 10);
    const late = new Probe(under.network.connect({ host: under.host, port: listening.port, timeoutMs: 60_000 }));
    await until(() => late.closed);
    client.socket.destroy();
    accepted[0]?.socket.destroy();
    await until(() => client.closed);
  });
}

/** Wraps a socket and records all of its events. */
class Probe {
  readonly socket: Socket;
  readonly #chunks: Buffer[] = [];
  opened = false;
  ended = false;
  closed = false;
  drains = 0;
  callsAfterClose = 0;
  reason: Error | undefined;

  constructor(socket: Socket) {
    this.socket = socket;
    const handlers: SocketHandlers = {
      onOpen: () => this.#record(() => (this.opened = true)),
      onData: (chunk) => this.#record(() => this.#chunks.push(chunk)),
      onEnd: () => this.#record(() => (this.ended = true)),
      onDrain: () => this.#record(() => this.drains++),
      onClose: (reason) =>
        this.#record(() => {
          this.closed = true;
          this.reason = reason;
        }),
    };
    socket.handle(handlers);
  }

  bytes(): number {
    return this.#chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  }

  content(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  #record(note: () => unknown): void {
    if (this.closed) this.callsAfterClose++;
    note();
  }
}

function listen(under: NetworkUnderTest, accepted: Probe[]): Promise<ListeningSocket> {
  return under.network.listen({ host: under.host, port: 0 }, (socket) => accepted.push(new Probe(socket)));
}

function untilOf(under: NetworkUnderTest): (condition: () => boolean) => Promise<void> {
  return async (condition) => {
    for (let i = 0; i < 1000; i++) {
      if (condition()) return;
      await under.advance();
    }
    expect(condition()).toBe(true);
  };
}

async function pair(under: NetworkUnderTest) {
  const accepted: Probe[] = [];
  const listening = await listen(under, accepted);
  const left = new Probe(under.network.connect({ host: under.host, port: listening.port }));
  const until = untilOf(under);
  await until(() => left.opened && accepted.length === 1);
  const right = accepted[0] as Probe;
  const close = async (): Promise<void> => {
    left.socket.destroy();
    right.socket.destroy();
    await listening.close();
  };
  return { left, right, until, close, advance: () => under.advance() };
}
