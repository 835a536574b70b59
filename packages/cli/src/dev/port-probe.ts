/** Finds free ports for the brokers of `tidelog dev`. */
import { connect } from 'node:net';
import { NodeNetwork } from '@tidelog/base';
import { holderText, portHolder } from '../node/port-holder.ts';
import { defaultPort, planPorts, type PortPlan } from './core/port-plan.ts';

const connectTimeoutMs = 250;

/**
 * Chooses free ports for each of `count` brokers, skipping ports that are in use. `requested` is the value of --port.
 * If that port is in use, the function throws instead of skipping it.
 */
export async function findPorts(count: number, requested: number | undefined): Promise<PortPlan> {
  const first = requested ?? defaultPort;
  const taken = new Set<number>();
  const free = new Set<number>();
  for (;;) {
    const plan = planPorts({ count, first, taken });
    const unknown = plan.brokers.flatMap((ports) => Object.values(ports));
    const unchecked = unknown.filter((port) => !free.has(port));
    if (unchecked.length === 0) return plan;
    await Promise.all(unchecked.map(async (port) => ((await isFree(port)) ? free : taken).add(port)));
    if (requested !== undefined && taken.has(requested)) {
      throw new Error(
        `port ${requested} is in use by ${holderText(portHolder(requested))}: stop that process or change --port`,
      );
    }
  }
}

/** Returns messages that explain which ports were skipped: one message for each process that is using some of them. */
export function skippedPortMessages({ skipped }: PortPlan): string[] {
  const byHolder = Map.groupBy(skipped, (port) => holderText(portHolder(port)));
  return Array.from(byHolder, ([holder, ports]) => {
    const subject = ports.length === 1 ? `Port ${ports[0]} is` : `Ports ${ports.join(', ')} are`;
    return `${subject} in use by ${holder}. Using the next free ports instead.`;
  });
}

/**
 * Returns true if the port can be bound and nothing accepts connections on it. Binding alone is not enough, because
 * some systems let two processes listen on the same port with different addresses.
 */
async function isFree(port: number): Promise<boolean> {
  return !(await acceptsConnections(port)) && (await canListen(port));
}

function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect({ host: 'localhost', port, timeout: connectTimeoutMs });
    const end = (connected: boolean) => (): void => {
      socket.destroy();
      done(connected);
    };
    // Treat a timeout as "not connected". It does not prove that the port is in use, because on a busy machine
    // ECONNREFUSED also arrives late.
    socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false));
  });
}

async function canListen(port: number): Promise<boolean> {
  try {
    const listening = await new NodeNetwork().listen({ host: 'localhost', port }, (socket) => socket.destroy());
    await listening.close();
    return true;
  } catch {
    // The broker would fail in the same way, whatever the reason.
    return false;
  }
}
