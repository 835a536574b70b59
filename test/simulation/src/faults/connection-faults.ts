/**
 * Faults that affect individual connections, or the links between clients and brokers.
 *
 * TCP never duplicates or reorders data within a connection, but a server can still receive duplicate and late
 * requests. This happens when a sender abandons a connection with a request in flight and retries on a new connection.
 * The original request can then arrive after the retry.
 */
import { partitionTemporarily } from './network-faults.ts';
import { duration, pick, type Fault, type FaultContext } from './fault.ts';
import { healthyLink } from '../world/sim-link.ts';
import type { Process } from '../world/sim-network.ts';
import type { SimSocket } from '../world/sim-socket.ts';

const longestHoldMs = 15_000;
const maxAbandonDelayMs = 500;
const longestDelayMs = 2000;
const maxFaultMs = 20_000;

function clients({ cluster }: FaultContext): Process[] {
  const machines = new Set(cluster.nodes.map(({ hostName }) => hostName));
  return cluster.network.processes().filter(({ host }) => !machines.has(host));
}

/** Picks a random process. Brokers and clients are equally likely. */
function anyProcess(context: FaultContext): Process | undefined {
  const { cluster, random } = context;
  if (random.next() < 0.5) return pick(random, clients(context));
  const node = pick(random, cluster.upNodes);
  return node?.owner === undefined ? undefined : { host: node.hostName, owner: node.owner };
}

/**
 * Delays the data on some of a process's connections. The process abandons some of the delayed connections and retries
 * its requests on new connections.
 */
const delayedRequests: Fault = {
  name: 'delayed requests',
  inject(context) {
    const { cluster, random, later, note } = context;
    const { network } = cluster;
    const process = anyProcess(context);
    if (process === undefined) return false;
    const share = random.next();
    const sockets = network.socketsOf(process.owner).filter(() => random.next() < share);
    // Make the delay long enough that the process sends a request on most of the delayed connections.
    const ms = 1000 + longestHoldMs * random.next() ** 2;
    note(`outgoing data on ${sockets.length} connections of ${process.host} is delayed for ${Math.round(ms)} ms`);
    network.hold(sockets);
    for (const socket of sockets) if (random.next() < 0.7) loseWhenSent(context, socket);
    later(ms, () => network.release(sockets));
    return true;
  },
};

function loseWhenSent(context: FaultContext, socket: SimSocket): void {
  const { random, later } = context;
  later(maxAbandonDelayMs * random.next(), () => {
    if (socket.out.isInFlight) socket.lose();
    else if (socket.out.isHeld) loseWhenSent(context, socket);
  });
}

/** Breaks connections when the next response arrives, so that the sender retries a request that already succeeded. */
const lostResponses: Fault = {
  name: 'lost responses',
  inject(context) {
    const { cluster, random, note } = context;
    const process = anyProcess(context);
    if (process === undefined) return false;
    const share = random.next();
    const dialed = cluster.network.socketsOf(process.owner).filter(({ isDialed }) => isDialed);
    const sockets = dialed.filter(() => random.next() < share);
    note(`${sockets.length} connections of ${process.host} will break when the next response arrives`);
    for (const socket of sockets) socket.losesNextResponse = true;
    return true;
  },
};

const fragmentation: Fault = {
  name: 'TCP fragmentation',
  inject({ cluster, random, later, note }) {
    const links = [...cluster.network.links()].filter(() => random.next() < 0.5);
    note(`TCP segments are split and merged on ${links.length} links`);
    for (const { settings } of links) settings.fragments = true;
    later(duration(random, maxFaultMs), () => {
      for (const { settings } of links) settings.fragments = false;
    });
    return true;
  },
};

const clientPartition: Fault = {
  name: 'client partition',
  inject(context) {
    const { cluster, random } = context;
    const client = pick(random, clients(context));
    const node = pick(random, cluster.nodes);
    if (client === undefined || node === undefined) return false;
    const from = random.next() < 0.7 ? [node] : cluster.nodes;
    const direction = random.below(3);
    const cuts = from.flatMap(({ hostName }) => {
      const to = { from: client.host, to: hostName };
      const back = { from: hostName, to: client.host };
      return [[to], [back], [to, back]][direction] ?? [];
    });
    const way = direction === 2 ? '' : ', in one direction';
    const whom = from.length === 1 ? node.hostName : 'all nodes';
    return partitionTemporarily(context, cuts, `client ${client.host} is partitioned from ${whom}${way}`);
  },
};

const clientDelay: Fault = {
  name: 'slow client link',
  inject(context) {
    const { cluster, random, later, note } = context;
    const client = pick(random, clients(context));
    const node = pick(random, cluster.nodes);
    if (client === undefined || node === undefined) return false;
    const ways = [cluster.network.link(client.host, node.hostName), cluster.network.link(node.hostName, client.host)];
    const { latencyMs, jitterMs, bytesPerMs, loss } = healthyLink;
    const isClogged = random.next() < 0.5;
    const latency = 10 + longestDelayMs * random.next() ** 2;
    const worse = isClogged
      ? { bytesPerMs: 0.2 + 5 * random.next() }
      : { latencyMs: latency, jitterMs: latency, loss: 0.2 * random.next() };
    note(`the link between ${client.host} and ${node.hostName} has ${isClogged ? 'low bandwidth' : 'high latency'}`);
    for (const { settings } of ways) Object.assign(settings, worse);
    later(duration(random, maxFaultMs), () => {
      for (const { settings } of ways) Object.assign(settings, { latencyMs, jitterMs, bytesPerMs, loss });
    });
    return true;
  },
};

export const connectionFaults: readonly Fault[] = [
  delayedRequests,
  lostResponses,
  fragmentation,
  clientPartition,
  clientDelay,
];
