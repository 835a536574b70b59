/** Finds free ports for the brokers of `tidelog dev`. */
import { connect, createServer } from 'node:net';
import { holderText, portHolder } from '../support/port-holder.ts';
import { defaultPort, planPorts, type PortPlan } from './core/port-plan.ts';

const answerWithinMs = 250;

/** Returns a plan of free ports. If the port given by --port is in use, throws instead of skipping it. */
export async function findPorts(count: number, asked: number | undefined): Promise<PortPlan> {
  const first = asked ?? defaultPort;
  const taken = new Set<number>();
  const free = new Set<number>();
  for (;;) {
    const plan = planPorts({ count, first, taken });
    const unknown = plan.brokers.flatMap((ports) => Object.values(ports));
    const asking = unknown.filter((port) => !free.has(port));
    if (asking.length === 0) return plan;
    await Promise.all(asking.map(async (port) => ((await isFree(port)) ? free : taken).add(port)));
    if (asked !== undefined && taken.has(asked)) {
      throw new Error(
        `port ${asked} is in use by ${holderText(portHolder(asked))}: stop that process or choose another --port`,
      );
    }
  }
}

/** Returns one message per process whose ports were skipped. */
export function passedOverLines({ passedOver }: PortPlan): string[] {
  const byHolder = Map.groupBy(passedOver, (port) => holderText(portHolder(port)));
  return Array.from(byHolder, ([holder, ports]) => {
    const subject = ports.length === 1 ? `Port ${ports[0]} is` : `Ports ${ports.join(', ')} are`;
    return `${subject} in use by ${holder}. Using the next free ports instead.`;
  });
}

/** Also tries to connect, because some systems let two processes listen on one port with different addresses. */
async function isFree(port: number): Promise<boolean> {
  return !(await isAnswered(port)) && (await canListen(port));
}

function isAnswered(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect({ host: 'localhost', port, timeout: answerWithinMs });
    const end = (answered: boolean) => (): void => {
      socket.destroy();
      done(answered);
    };
    // A timeout does not prove that the port is in use: on a busy machine, "connection refused" arrives late too.
    socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false));
  });
}

function canListen(port: number): Promise<boolean> {
  return new Promise((done) => {
    const server = createServer();
    server.once('error', () => done(false));
    server.listen(port, '127.0.0.1', () => void server.close(() => done(true)));
  });
}
