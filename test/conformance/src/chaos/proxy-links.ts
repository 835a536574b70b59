/**
 * Connects brokers on localhost through proxies that can block traffic. A proxy identifies the connecting node by the
 * client ID of its first request (`node-<id>-...` or `broker-<id>-...`), so it can block each pair of nodes and each
 * direction separately. Blocked data stays in the proxy's sockets until the partition heals.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { NodeAddress, NodeSettings } from '@tidelog/config';
import { freePorts } from '@tidelog/testing';
import { nodeIds, type Links } from './links.ts';

interface Pair {
  readonly from: number;
  readonly to: number;
  readonly outward: Socket;
  readonly inward: Socket;
}

type Purpose = 'broker' | 'controller' | 'brokerProxy' | 'controllerProxy' | 'http' | 'client';
const purposes: readonly Purpose[] = ['broker', 'controller', 'brokerProxy', 'controllerProxy', 'http', 'client'];
/** Offset of the client ID in a request frame, after the length, API key, API version and correlation ID. */
const clientIdAt = 12;

export class ProxyLinks implements Links {
  readonly kind = 'proxies';
  readonly #ports: ReadonlyMap<string, number>;
  readonly #servers: Server[] = [];
  readonly #pairs = new Set<Pair>();
  readonly #blocked = new Set<string>();

  private constructor(ports: ReadonlyMap<string, number>) {
    this.#ports = ports;
  }

  static async create(): Promise<ProxyLinks> {
    const keys = nodeIds.flatMap((id) => purposes.map((purpose) => `${purpose} ${id}`));
    const free = await freePorts(keys.length);
    const ports = new Map(keys.map((key, i) => [key, free[i] ?? 0]));
    const links = new ProxyLinks(ports);
    for (const id of nodeIds) {
      await links.#serve(id, { at: links.#port('brokerProxy', id), target: links.#port('broker', id) });
      await links.#serve(id, { at: links.#port('controllerProxy', id), target: links.#port('controller', id) });
    }
    return links;
  }

  settingsOf(nodeId: number): NodeSettings {
    const at = (purpose: Purpose): string => `127.0.0.1:${this.#port(purpose, nodeId)}`;
    const voter = (id: number): string => `${id}@127.0.0.1:${this.#port('controllerProxy', id)}`;
    const internal = `INTERNAL://${at('brokerProxy')},CONTROLLER://${at('controllerProxy')}`;
    return {
      listeners: `PLAINTEXT://${at('client')},INTERNAL://${at('broker')},CONTROLLER://${at('controller')}`,
      'advertised.listeners': `PLAINTEXT://${at('client')},${internal}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INTERNAL',
      'controller.quorum.voters': nodeIds.map(voter).join(','),
    };
  }

  launcherOf(): readonly string[] {
    return [];
  }

  addressOf(nodeId: number): Required<NodeAddress> {
    const port = this.#port('client', nodeId);
    const controllerPort = this.#port('controller', nodeId);
    return { nodeId, host: '127.0.0.1', port, controllerPort, httpPort: this.#port('http', nodeId) };
  }

  block(from: number, to: number): void {
    this.#blocked.add(`${from} ${to}`);
    for (const pair of this.#pairs) this.#apply(pair);
  }

  heal(): void {
    this.#blocked.clear();
    for (const pair of this.#pairs) this.#apply(pair);
  }

  [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers) server.close();
    for (const { outward, inward } of this.#pairs) {
      outward.destroy();
      inward.destroy();
    }
    return Promise.resolve();
  }

  #port(purpose: Purpose, nodeId: number): number {
    return this.#ports.get(`${purpose} ${nodeId}`) ?? 0;
  }

  async #serve(nodeId: number, { at, target }: { at: number; target: number }): Promise<void> {
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (outward) => {
      outward.on('error', () => outward.destroy());
      outward.once('data', (first: Buffer) => {
        outward.pause();
        this.#join({ outward, first, to: nodeId, target });
      });
      outward.resume();
    });
    this.#servers.push(await listen(server, at));
  }

  #join({ outward, first, to, target }: { outward: Socket; first: Buffer; to: number; target: number }): void {
    const inward = connect({ host: '127.0.0.1', port: target, noDelay: true });
    const pair = { from: clientOf(first), to, outward, inward };
    this.#pairs.add(pair);
    const end = (): void => {
      this.#pairs.delete(pair);
      outward.destroy();
      inward.destroy();
    };
    for (const socket of [outward, inward]) socket.on('close', end).on('error', end);
    outward.on('data', (chunk) => void inward.write(chunk));
    inward.on('data', (chunk) => void outward.write(chunk));
    inward.write(first);
    this.#apply(pair);
  }

  #apply({ from, to, outward, inward }: Pair): void {
    if (this.#blocked.has(`${from} ${to}`)) outward.pause();
    else outward.resume();
    if (this.#blocked.has(`${to} ${from}`)) inward.pause();
    else inward.resume();
  }
}

/** Returns the node ID in the client ID of a connection's first request, or -1 if the peer is not a node. */
function clientOf(first: Buffer): number {
  const text = first.toString('latin1', clientIdAt, clientIdAt + 40);
  return Number(/(?:node|broker)-(\d+)-/.exec(text)?.[1] ?? -1);
}

function listen(server: Server, port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
