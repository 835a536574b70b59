/**
 * Gives each broker a network namespace, with a veth pair to every other broker and to this process. Nothing is bridged
 * or forwarded, so the host's firewall does not interfere. A partition is a blackhole route. Requires root and
 * iproute2.
 */
import { spawnSync } from 'node:child_process';
import type { NodeAddress, NodeSettings } from '@tidelog/config';
import { nodeIds, type Links } from './links.ts';

export const brokerPort = 9092;
export const controllerPort = 9093;
const httpPort = 8080;
/** Last octet of this process's IP address, which can always reach every broker. */
const clientNode = 254;

export class NamespaceLinks implements Links {
  readonly kind = 'namespaces';
  readonly #name: string;
  readonly #subnet: string;
  readonly #blocked = new Set<string>();

  private constructor() {
    this.#name = `tl${process.pid}`;
    this.#subnet = `10.${200 + (process.pid % 50)}.${process.pid % 250}`;
  }

  /** Sets up the namespaces. Returns undefined if they are unavailable on this machine. */
  static create(): NamespaceLinks | undefined {
    if (process.getuid?.() !== 0 || spawnSync('ip', ['-V']).status !== 0) return undefined;
    const links = new NamespaceLinks();
    try {
      links.#setUp();
      return links;
    } catch {
      links.#tearDown();
      return undefined;
    }
  }

  settingsOf(): NodeSettings {
    return {};
  }

  launcherOf(nodeId: number): readonly string[] {
    // `ip netns exec` also copies the mounts, so the node would keep the volumes of other nodes mounted.
    return ['nsenter', `--net=/var/run/netns/${this.#namespaceOf(nodeId)}`];
  }

  addressOf(nodeId: number): Required<NodeAddress> {
    return { nodeId, host: this.#ipOf(nodeId), port: brokerPort, controllerPort, httpPort };
  }

  /** The IP address at which the nodes reach this process. */
  get clientHost(): string {
    return this.#ipOf(clientNode);
  }

  /** Returns the names of all network interfaces of a node, except for its loopback interface. */
  interfacesOf(nodeId: number): string[] {
    return [...this.peerInterfacesOf(nodeId), toNode(clientNode)];
  }

  /** Returns the names of a node's network interfaces that lead to the other nodes. */
  peerInterfacesOf(nodeId: number): string[] {
    return nodeIds.filter((id) => id !== nodeId).map(toNode);
  }

  block(from: number, to: number): void {
    this.#blocked.add(`${from} ${to}`);
    this.#inside(from, ['route', 'replace', 'blackhole', `${this.#ipOf(to)}/32`]);
  }

  heal(): void {
    for (const block of this.#blocked) {
      const [from = 0, to = 0] = block.split(' ').map(Number);
      this.#inside(from, ['route', 'del', 'blackhole', `${this.#ipOf(to)}/32`]);
      this.#restore(from, to);
    }
    this.#blocked.clear();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#tearDown();
    return Promise.resolve();
  }

  #setUp(): void {
    for (const id of nodeIds) {
      const namespace = this.#namespaceOf(id);
      ip(['netns', 'add', namespace]);
      this.#inside(id, ['link', 'set', 'lo', 'up']);
      this.#inside(id, ['addr', 'add', `${this.#ipOf(id)}/32`, 'dev', 'lo']);
      ip(['link', 'add', namespace, 'type', 'veth', 'peer', 'name', toNode(clientNode), 'netns', namespace]);
      ip(['addr', 'add', `${this.#ipOf(clientNode)}/32`, 'dev', namespace]);
      ip(['link', 'set', namespace, 'up']);
      ip(['route', 'add', `${this.#ipOf(id)}/32`, 'dev', namespace, 'src', this.#ipOf(clientNode)]);
      this.#inside(id, ['link', 'set', toNode(clientNode), 'up']);
      this.#restore(id, clientNode);
    }
    for (const one of nodeIds) {
      for (const other of nodeIds.filter((id) => id > one)) {
        const peer = ['peer', 'name', toNode(one), 'netns', this.#namespaceOf(other)];
        this.#inside(one, ['link', 'add', toNode(other), 'type', 'veth', ...peer]);
        for (const [from, to] of [
          [one, other],
          [other, one],
        ] as const) {
          this.#inside(from, ['link', 'set', toNode(to), 'up']);
          this.#restore(from, to);
        }
      }
    }
  }

  #tearDown(): void {
    for (const id of nodeIds) {
      spawnSync('ip', ['netns', 'del', this.#namespaceOf(id)]);
      spawnSync('ip', ['link', 'del', this.#namespaceOf(id)]);
    }
  }

  #restore(from: number, to: number): void {
    const route = [`${this.#ipOf(to)}/32`, 'dev', toNode(to), 'src', this.#ipOf(from)];
    this.#inside(from, ['route', 'replace', ...route]);
  }

  #inside(nodeId: number, args: readonly string[]): void {
    ip(['netns', 'exec', this.#namespaceOf(nodeId), 'ip', ...args]);
  }

  #namespaceOf(nodeId: number): string {
    return `${this.#name}-${nodeId}`;
  }

  #ipOf(nodeId: number): string {
    return `${this.#subnet}.${nodeId}`;
  }
}

/** Returns the name of the network interface that connects to a node. */
const toNode = (nodeId: number): string => `to-${nodeId}`;

function ip(args: readonly string[]): void {
  const { status, stderr } = spawnSync('ip', args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`ip ${args.join(' ')}: ${stderr}`);
}
