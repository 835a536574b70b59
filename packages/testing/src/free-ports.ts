/**
 * Allocates unused local ports below the ephemeral range, so that the operating system cannot assign them to another
 * socket before a node starts or while it is down.
 */
import { randomInt } from 'node:crypto';
import { createNodeWorld } from '@tidelog/core';

const { network } = createNodeWorld();
const lowest = 10_000;
/** The ephemeral port range starts at 32,768 on Linux and at 49,152 on other systems. */
const highest = 32_000;

/**
 * Returns `count` distinct ports that are currently free on 127.0.0.1. Use it when a node's port must be known before
 * the node starts. The ports are below the ephemeral range, but they are not reserved, so another process could still
 * bind them.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(lowest, highest);
    if (!ports.has(port) && (await isFree(port))) ports.add(port);
  }
  return [...ports];
}

async function isFree(port: number): Promise<boolean> {
  try {
    const listening = await network.listen({ host: '127.0.0.1', port }, () => undefined);
    await listening.close();
    return true;
  } catch {
    return false;
  }
}
