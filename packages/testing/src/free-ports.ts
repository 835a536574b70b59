/**
 * Allocates unused local ports below the ephemeral range, so that the operating system cannot assign them to another
 * socket before a node starts or while it is down.
 *
 * A cluster reserves a TCP port by binding the UDP port with the same number. This keeps the clusters of parallel test
 * workers apart without a lock file, and the operating system ends the reservation if the process dies.
 */
import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { NodeNetwork } from '@tidelog/base';

const network = new NodeNetwork();
const host = '127.0.0.1';
/** `fetch` and browsers block some lower ports, the highest of which is 10,080. */
const lowest = 10_081;
/** The ephemeral port range starts at 32,768 on Linux and at 49,152 on other systems. */
const highest = 32_000;
const maxFailures = 1000;

export interface PortReservation {
  readonly ports: readonly number[];
  release(): void;
}

/** Returns `count` ports: the `fixed` ones, which are not checked, followed by free ones. */
export async function reservePorts(count: number, fixed: readonly number[] = []): Promise<PortReservation> {
  const sockets = new Map<number, Socket>();
  const release = (): void => sockets.forEach((socket) => socket.close());
  for (let failures = 0; sockets.size < count - fixed.length;) {
    const port = randomInt(lowest, highest);
    if (fixed.includes(port)) continue;
    try {
      sockets.set(port, await reserve(port));
    } catch (cause) {
      if (++failures < maxFailures) continue;
      release();
      throw new Error(`cannot find a free port on ${host}: ${String(cause)}`, { cause });
    }
  }
  return { ports: [...fixed, ...sockets.keys()], release };
}

/**
 * Returns `count` distinct ports that are currently free on 127.0.0.1. Use it when a node's port must be known before
 * the node starts. The ports stay reserved until the process exits, so that no other test picks them.
 */
export async function freePorts(count: number): Promise<number[]> {
  return [...(await reservePorts(count)).ports];
}

async function reserve(port: number): Promise<Socket> {
  const socket = createSocket('udp4').unref();
  try {
    await new Promise<void>((resolve, reject) =>
      socket.once('error', reject).bind({ address: host, port, exclusive: true }, resolve),
    );
    await (await network.listen({ host, port }, () => undefined)).close();
    return socket;
  } catch (error) {
    socket.close();
    throw error;
  }
}
