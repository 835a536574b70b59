/**
 * Gives each of three brokers a network namespace, and connects them and this process through programs/router.ts. The
 * router delays IP packets, so TCP's windows and congestion control behave as on a real link. A TCP proxy would hide
 * them, and not every kernel has netem. The devices and namespaces disappear with their processes.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { NodeAddress } from '@tidelog/config';
import { must } from '@tidelog/base';
import type { Links } from '../programs/router.ts';
import { ChildProgram } from './child-program.ts';

/** A broker's host number is its node ID. Host 0 is this process, with the clients. */
const nodeIds = [1, 2, 3];
const hosts = [0, ...nodeIds];
/** RFC 2544 reserves these addresses for benchmarks. */
const subnet = '198.18.0.0/22';
const ipOf = (host: number): string => `198.18.${host}.1`;
const deviceOf = (host: number): string => `tidelog-bench${host}`;
/** The size of the IP and TCP headers, with timestamps. */
const headerBytes = 52;

/** The links of a cluster that spans availability zones. */
export const zones: Links = { clients: { roundTripMs: 0 }, brokers: { roundTripMs: 2 } };

/** Returns the reason why this machine cannot emulate a network, or undefined if it can. */
export function missingNetworkSupport(): string | undefined {
  const { status, stderr, error } = spawnSync('unshare', ['--net', 'ip', 'tuntap', 'add', 'mode', 'tun']);
  if (status === 0) return undefined;
  return `it needs root, util-linux, iproute2 and /dev/net/tun (${error?.message ?? stderr.toString().trim()})`;
}

export class EmulatedNetwork implements Disposable {
  readonly #router = new ChildProgram('router.ts', hosts.map(deviceOf));
  /** Each of these processes keeps a namespace alive, and prints a line when it has created it. */
  readonly #holders = nodeIds.map(() => spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']));
  #nextPort = 9092;

  async start(links: Links): Promise<void> {
    await Promise.all([this.setLinks(links), ...this.#holders.map(({ stdout }) => once(stdout, 'data'))]);
    for (const id of nodeIds) {
      this.#ip(0, `link set ${deviceOf(id)} netns ${this.#pidOf(id)}`);
      this.#ip(id, 'link set lo up');
    }
    for (const host of hosts) {
      this.#ip(host, `link set ${deviceOf(host)} txqueuelen 10000 up`);
      this.#ip(host, `address add ${ipOf(host)}/32 dev ${deviceOf(host)}`);
      // CUBIC is Linux's default. Naming it keeps the results independent of this machine's setting.
      this.#ip(host, `route add ${subnet} dev ${deviceOf(host)} congctl cubic`);
    }
  }

  async setLinks(links: Links): Promise<void> {
    await this.#router.run(links);
  }

  /** Returns unused addresses for the nodes of a cluster. */
  allocateAddresses(): Required<NodeAddress>[] {
    const ports = { port: this.#nextPort++, controllerPort: this.#nextPort++, httpPort: this.#nextPort++ };
    return nodeIds.map((nodeId) => ({ nodeId, host: ipOf(nodeId), ...ports }));
  }

  /** Returns the prefix that runs a command on a host. */
  launcherOf(host: number): readonly [string, ...string[]] {
    return ['nsenter', '--net', `--target=${this.#pidOf(host)}`];
  }

  /** Returns the bytes of TCP payload that a host has received. */
  receivedBytes(host: number): number {
    const counters = readFileSync(`/proc/${this.#pidOf(host)}/net/dev`, 'utf8');
    const [, bytes, packets] = must(new RegExp(`${deviceOf(host)}: *(\\d+) +(\\d+)`).exec(counters));
    return Number(bytes) - headerBytes * Number(packets);
  }

  [Symbol.dispose](): void {
    this.#router[Symbol.dispose]();
    for (const holder of this.#holders) holder.kill();
  }

  #pidOf(host: number): number {
    return host === 0 ? process.pid : must(this.#holders[host - 1]?.pid);
  }

  #ip(host: number, command: string): void {
    const [program, ...args] = this.launcherOf(host);
    execFileSync(program, [...args, 'ip', ...command.split(' ')]);
  }
}
