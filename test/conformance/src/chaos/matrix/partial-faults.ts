/**
 * Faults that leave a node half working. The kernel injects all of them, so they apply to Tidelog and Apache Kafka
 * alike. Network faults affect only the links between nodes, so clients still reach the faulty node.
 */
import { execFileSync } from 'node:child_process';
import { must } from '@tidelog/base';
import type { NodeProcess } from '@tidelog/harness';
import { brokerPort, controllerPort, type NamespaceLinks } from '../namespace-links.ts';
import type { LoopVolume } from './loop-volume.ts';

export type DiskName = 'data' | 'metadata';

interface Target {
  readonly node: NodeProcess;
  readonly links: NamespaceLinks;
  readonly volumes: ReadonlyMap<DiskName, LoopVolume>;
}

type Repair = () => void | Promise<void>;

export interface PartialFault {
  /** True if the nodes need loop volumes for their data and metadata. */
  readonly needsVolumes?: boolean;
  inject(target: Target): Repair;
}

/** Runs a command in the node's network namespace. */
export function runInside({ node, links }: Target, command: string, input = ''): void {
  const [program = '', ...args] = [...links.launcherOf(node.nodeId), ...command.split(' ')];
  execFileSync(program, args, { input });
}

interface FirewallRules {
  /** An nftables expression that matches packets from other nodes. */
  readonly inbound?: string;
  readonly outbound?: string;
  /** The number of other nodes to which the rules apply. Defaults to all. */
  readonly peers?: number;
}

/** Drops the matching packets, silently by default. */
export function drop(rules: FirewallRules, verdict = 'drop'): PartialFault {
  return {
    inject(target) {
      const interfaces = target.links.peerInterfacesOf(target.node.nodeId).slice(0, rules.peers);
      const names = `{ ${interfaces.map((name) => `"${name}"`).join(', ')} }`;
      const chain = (hook: string, selector: string, match: string | undefined): string => {
        const rule = match === undefined ? '' : `${selector} ${names} ${match} ${verdict};`;
        return `chain ${hook}_faults { type filter hook ${hook} priority 0; ${rule} }`;
      };
      const chains = [chain('input', 'iifname', rules.inbound), chain('output', 'oifname', rules.outbound)];
      runInside(target, 'nft -f -', `table ip faults {\n${chains.join('\n')}\n}\n`);
      return () => runInside(target, 'nft delete table ip faults');
    },
  };
}

const everything = 'ip protocol tcp';
const large = 'meta length > 1400';
const half = 'numgen random mod 2 0';
const toListeners = `tcp dport { ${brokerPort}, ${controllerPort} }`;

const slowUplink: PartialFault = {
  inject(target) {
    const interfaces = target.links.peerInterfacesOf(target.node.nodeId);
    for (const name of interfaces)
      runInside(target, `tc qdisc add dev ${name} root tbf rate 32kbit burst 4k limit 16k`);
    return () => interfaces.forEach((name) => runInside(target, `tc qdisc del dev ${name} root`));
  },
};

/** Stops something for `stoppedMs` at a time, and lets it run for 100 ms in between. */
function stutter(stoppedMs: number, { stop, resume }: { stop: () => void; resume: () => void }): Repair {
  let timer: NodeJS.Timeout;
  const cycle = (): void => {
    stop();
    timer = setTimeout(() => {
      resume();
      timer = setTimeout(cycle, 100);
    }, stoppedMs);
  };
  cycle();
  return () => {
    clearTimeout(timer);
    resume();
  };
}

function onDisk(name: DiskName, inject: (volume: LoopVolume, node: NodeProcess) => Repair): PartialFault {
  return { needsVolumes: true, inject: ({ volumes, node }) => inject(must(volumes.get(name)), node) };
}

function slow(volume: LoopVolume): Repair {
  return stutter(6000, { stop: () => volume.hang(), resume: () => volume.resume() });
}

function hung(volume: LoopVolume): Repair {
  volume.hang();
  return () => volume.resume();
}

function frozen(volume: LoopVolume): Repair {
  volume.freeze();
  return () => volume.resume();
}

function full(volume: LoopVolume): Repair {
  volume.fill();
  return () => volume.freeSpace();
}

function failed(volume: LoopVolume, node: NodeProcess): Repair {
  volume.fail();
  return async () => {
    await node.signal('SIGKILL');
    volume.remount();
  };
}

const cpuStarvation: PartialFault = {
  inject: ({ node }) => {
    const pid = must(node.pid);
    return stutter(7900, { stop: () => process.kill(pid, 'SIGSTOP'), resume: () => process.kill(pid, 'SIGCONT') });
  },
};

/** The process keeps its open files and connections, but cannot open or accept any more. */
const noFileDescriptors: PartialFault = {
  inject({ node }) {
    const prlimit = (...args: string[]): string => {
      return execFileSync('prlimit', ['--pid', String(node.pid), ...args], { encoding: 'utf8' }).trim();
    };
    const limit = prlimit('--nofile', '--noheadings', '--output', 'SOFT');
    prlimit('--nofile=3:');
    return () => {
      if (node.isRunning) prlimit(`--nofile=${limit}:`);
    };
  },
};

export const partialFaults: Readonly<Record<string, PartialFault>> = {
  'inbound links cut': drop({ inbound: everything }),
  'outbound links cut': drop({ outbound: everything }),
  'link to one peer cut': drop({ inbound: everything, outbound: everything, peers: 1 }),
  'inbound connections lost': drop({ inbound: toListeners }),
  'outbound connections lost': drop({ outbound: toListeners }),
  'all connections rejected': drop({ inbound: toListeners, outbound: toListeners }, 'reject with tcp reset'),
  'broker listener unreachable': drop({ inbound: `tcp dport ${brokerPort}` }),
  'broker listeners of peers unreachable': drop({ outbound: `tcp dport ${brokerPort}` }),
  'broker listener responses lost': drop({ outbound: `tcp sport ${brokerPort} tcp flags & psh == psh` }),
  'controller traffic lost': drop({ inbound: `tcp dport ${controllerPort}`, outbound: `tcp dport ${controllerPort}` }),
  'large packets lost inbound': drop({ inbound: large }),
  'large packets lost outbound': drop({ outbound: large }),
  'half of all packets lost': drop({ inbound: half, outbound: half }),
  'uplink limited to 32 kbit/s': slowUplink,
  'slow data disk': onDisk('data', slow),
  'hung data disk': onDisk('data', hung),
  'hung metadata disk': onDisk('metadata', hung),
  'frozen data file system': onDisk('data', frozen),
  'full data disk': onDisk('data', full),
  'full metadata disk': onDisk('metadata', full),
  'failed data disk': onDisk('data', failed),
  'CPU starvation': cpuStarvation,
  'no file descriptors': noFileDescriptors,
};
