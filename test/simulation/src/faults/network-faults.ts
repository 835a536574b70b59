/** Network faults: one-way and two-way partitions, latency, packet loss, low bandwidth and connection resets. */
import { duration, pick, type Fault, type FaultContext } from './fault.ts';

interface Cut {
  readonly from: string;
  readonly to: string;
}

const maxPartitionMs = 25_000;

function hostsOf({ cluster }: FaultContext): string[] {
  return cluster.allNodes.map(({ hostName }) => hostName);
}

export function partitionTemporarily(context: FaultContext, cuts: readonly Cut[], what: string): boolean {
  const { cluster, random, later, note } = context;
  const ms = duration(random, maxPartitionMs);
  note(`${what} for ${Math.round(ms)} ms`);
  for (const { from, to } of cuts) cluster.network.link(from, to).cut();
  later(ms, () => {
    for (const { from, to } of cuts) cluster.network.link(from, to).heal();
  });
  return true;
}

const isolate: Fault = {
  name: 'isolation',
  inject(context) {
    const hosts = hostsOf(context);
    const one = pick(context.random, hosts) ?? '';
    const others = hosts.filter((host) => host !== one);
    const cuts = others.flatMap((other) => [
      { from: one, to: other },
      { from: other, to: one },
    ]);
    return partitionTemporarily(context, cuts, `${one} is partitioned from the other nodes`);
  },
};

const oneWay: Fault = {
  name: 'one-way partition',
  inject(context) {
    const hosts = hostsOf(context);
    const one = pick(context.random, hosts) ?? '';
    const others = hosts.filter((host) => host !== one);
    const inward = context.random.next() < 0.5;
    const cuts = others.map((other) => (inward ? { from: other, to: one } : { from: one, to: other }));
    return partitionTemporarily(
      context,
      cuts,
      `traffic ${inward ? 'to' : 'from'} ${one} is dropped on its links with the other nodes`,
    );
  },
};

const pairPartition: Fault = {
  name: 'partition between two nodes',
  inject(context) {
    const hosts = hostsOf(context);
    const one = pick(context.random, hosts) ?? '';
    const other = pick(
      context.random,
      hosts.filter((host) => host !== one),
    );
    if (other === undefined) return false;
    const both = context.random.next() < 0.5;
    const cuts = [{ from: one, to: other }, ...(both ? [{ from: other, to: one }] : [])];
    return partitionTemporarily(
      context,
      cuts,
      `${one} and ${other} are partitioned ${both ? 'in both directions' : 'in one direction'}`,
    );
  },
};

const slowLink: Fault = {
  name: 'slow and lossy link',
  inject({ cluster, random, later, note }) {
    const links = [...cluster.network.links()];
    const chosen = links.filter(() => random.next() < 0.3);
    const latencyMs = 1 + 300 * random.next() ** 2;
    const loss = random.next() < 0.5 ? 0 : 0.2 * random.next();
    note(`${chosen.length} links have ${Math.round(latencyMs)} ms latency and ${Math.round(loss * 100)} % packet loss`);
    const before = chosen.map((link) => ({ ...link.settings }));
    for (const { settings } of chosen) Object.assign(settings, { latencyMs, jitterMs: latencyMs, loss });
    later(duration(random, 20_000), () => {
      for (const [i, { settings }] of chosen.entries()) {
        const { latencyMs: ms = 0.15, jitterMs = 0.2 } = before[i] ?? {};
        Object.assign(settings, { latencyMs: ms, jitterMs, loss: 0 });
      }
    });
    return true;
  },
};

const clog: Fault = {
  name: 'low bandwidth',
  inject({ cluster, random, later, note }) {
    const link = pick(random, [...cluster.network.links()]);
    if (link === undefined) return false;
    note('a link has low bandwidth');
    const { bytesPerMs } = link.settings;
    link.settings.bytesPerMs = 0.5 + 20 * random.next();
    later(duration(random, 10_000), () => (link.settings.bytesPerMs = bytesPerMs));
    return true;
  },
};

const resets: Fault = {
  name: 'connection resets',
  inject({ cluster, random, note }) {
    const node = pick(random, cluster.upNodes);
    if (node?.owner === undefined) return false;
    const count = cluster.network.resetSome(node.owner, random.next());
    note(`${count} connections of node ${node.id} are reset`);
    return true;
  },
};

export const networkFaults: readonly Fault[] = [isolate, oneWay, pairPartition, slowLink, clog, resets];
