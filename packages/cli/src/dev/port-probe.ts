/** Ports for the brokers of `tidelog dev`, with a look at which are free. */
import { connect, createServer } from 'node:net';
import { holderText, portHolder } from '../support/port-holder.ts';
import { defaultPort, planPorts, type PortPlan } from './core/port-plan.ts';

const answerWithinMs = 250;

/** `asked`: --port, which is meant: whoever has it is named instead of passed over. */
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
      throw new Error(`port ${asked} is taken by ${holderText(portHolder(asked))}: stop it, or give another --port`);
    }
  }
}

/** One line about each process whose ports were passed over. */
export function passedOverLines({ passedOver }: PortPlan): string[] {
  const byHolder = Map.groupBy(passedOver, (port) => holderText(portHolder(port)));
  return Array.from(byHolder, ([holder, ports]) => {
    const subject = ports.length === 1 ? `Port ${ports[0]} is` : `Ports ${ports.join(', ')} are`;
    return `${subject} taken by ${holder}: using the next free ones.`;
  });
}

/** Listening alone would not tell: some systems let two processes listen on one port, by different addresses. */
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
    // No answer in time says nothing: on a busy machine a rejection is late too.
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
