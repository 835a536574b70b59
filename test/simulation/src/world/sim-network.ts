/**
 * The simulated network: links, listening ports and connection setup. A connection can be established only if the link
 * works in both directions.
 *
 * Hosts behave like a real kernel. They accept connections even while the listening process is paused, and reject
 * connections to a port without a listener. A host that is powered off does not respond.
 */
import { assert, type SeededRandom } from '@tidelog/base';
import type { ConnectOptions, ListeningSocket, ListenOptions, Millis, Network, Socket } from '@tidelog/base';
import type { Owner, Scheduler } from '../scheduler.ts';
import { healthyLink, Link } from './sim-link.ts';
import { SimSocket } from './sim-socket.ts';

/** A process incarnation and the host that it runs on. */
export interface Process {
  readonly host: string;
  readonly owner: Owner;
}

interface Listener {
  readonly owner: Owner;
  readonly accept: (socket: Socket) => void;
}

const firstSynRetryMs = 1000;
const kernelConnectTimeoutMs = 127_000;
const firstEphemeralPort = 32_768;

export class SimNetwork {
  readonly #scheduler: Scheduler;
  readonly #random: SeededRandom;
  readonly #links = new Map<string, Link>();
  readonly #listeners = new Map<string, Listener>();
  readonly #sockets = new Map<Owner, Set<SimSocket>>();
  readonly #hosts = new Map<Owner, string>();
  readonly #held = new Set<SimSocket>();
  readonly #down = new Set<string>();
  #nextPort = firstEphemeralPort;

  constructor(scheduler: Scheduler, random: SeededRandom) {
    this.#scheduler = scheduler;
    this.#random = random;
  }

  link(from: string, to: string): Link {
    const key = `${from}>${to}`;
    let link = this.#links.get(key);
    if (link === undefined) this.#links.set(key, (link = new Link(this.#random.fork())));
    return link;
  }

  links(): Iterable<Link> {
    return this.#links.values();
  }

  /** Returns all live processes. */
  processes(): Process[] {
    return Array.from(this.#hosts, ([owner, host]) => ({ owner, host }));
  }

  /** Returns the open sockets of a process. */
  socketsOf(owner: Owner): SimSocket[] {
    return [...(this.#sockets.get(owner) ?? [])].filter(({ isClosed }) => !isClosed);
  }

  networkOf(host: string, owner: Owner): Network {
    this.#hosts.set(owner, host);
    return {
      listen: (options, onConnection) => this.#listen(host, owner, options, onConnection),
      connect: (options) => this.#connect(host, owner, options),
    };
  }

  isUp(host: string): boolean {
    return !this.#down.has(host);
  }

  setPower(host: string, up: boolean): void {
    if (up) this.#down.delete(host);
    else this.#down.add(host);
  }

  /**
   * Closes the ports and sockets of a dead process. If `announced` is true, its host is still up and resets the
   * connections.
   */
  abandon(owner: Owner, announced: boolean): void {
    for (const [key, listener] of this.#listeners) if (listener.owner === owner) this.#listeners.delete(key);
    for (const socket of this.#sockets.get(owner) ?? []) socket.abandon(announced);
    this.#sockets.delete(owner);
    this.#hosts.delete(owner);
  }

  /** Delays the outgoing data of these sockets until `release` is called. */
  hold(sockets: readonly SimSocket[]): void {
    for (const socket of sockets) {
      socket.out.hold();
      this.#held.add(socket);
    }
  }

  release(sockets: Iterable<SimSocket>): void {
    for (const socket of sockets) {
      socket.out.release();
      this.#held.delete(socket);
    }
  }

  /** Removes all link and connection faults. */
  heal(): void {
    for (const { settings } of this.#links.values()) Object.assign(settings, { ...healthyLink, cut: settings.cut });
    for (const link of this.#links.values()) link.heal();
    this.release(this.#held);
    for (const sockets of this.#sockets.values()) for (const socket of sockets) socket.losesNextResponse = false;
  }

  /** Resets a random share of the process's connections, as a middlebox might. Returns the number of resets. */
  resetSome(owner: Owner, share: number): number {
    let count = 0;
    for (const socket of this.#sockets.get(owner) ?? []) {
      if (socket.isClosed || this.#random.next() >= share) continue;
      socket.destroyedByNetwork();
      count++;
    }
    return count;
  }

  #listen(
    host: string,
    owner: Owner,
    options: ListenOptions,
    onConnection: (socket: Socket) => void,
  ): Promise<ListeningSocket> {
    const port = options.port === 0 ? this.#nextPort++ : options.port;
    const key = `${host}:${port}`;
    return new Promise((resolve, reject) => {
      // A process that dies at a disk operation runs to the end of its event, after its ports were released.
      if (owner.dead) return;
      const taken = this.#listeners.has(key);
      if (!taken) this.#listeners.set(key, { owner, accept: onConnection });
      this.#scheduler.after(0.05, owner, 'listen', () => {
        if (taken) return reject(new Error(`EADDRINUSE: ${key}`));
        resolve({
          port,
          close: () => {
            this.#listeners.delete(key);
            return new Promise((closed) => void this.#scheduler.after(0.05, owner, 'closed', closed));
          },
        });
      });
    });
  }

  #connect(host: string, owner: Owner, options: ConnectOptions): Socket {
    assert(options.tls === undefined, 'the simulated network does not support TLS');
    const forth = this.link(host, options.host);
    const back = this.link(options.host, host);
    const scheduler = this.#scheduler;
    const client = new SimSocket({
      scheduler,
      owner,
      remoteAddress: options.host,
      remotePort: options.port,
      links: { forth, back },
      flow: { port: options.port, apiKey: undefined },
      isDialed: true,
      machineIsUp: () => this.isUp(host),
    });
    this.#remember(client);
    const timeoutMs = Math.min(options.timeoutMs ?? Infinity, kernelConnectTimeoutMs);
    let isEstablished = false;
    scheduler.after(timeoutMs, owner, 'timeout', () => {
      if (!isEstablished)
        client.failed(new Error(`connecting to ${options.host}:${options.port} timed out after ${timeoutMs} ms`));
    });
    const attempt = (retryMs: Millis): void => {
      if (client.isClosed || owner.dead) return;
      const syn = client.packetOf(0);
      if (forth.drops(syn) || back.drops({ ...syn, direction: 'response' }) || !this.isUp(options.host)) {
        scheduler.after(retryMs, undefined, 'packet', () => attempt(retryMs * 2));
        return;
      }
      isEstablished = this.#handshake(client, { host, port: this.#nextPort++ }, options);
    };
    scheduler.after(forth.settings.lookupMs + forth.delayMs(0), undefined, 'packet', () => attempt(firstSynRetryMs));
    return client;
  }

  /** Completes the handshake once the SYN has reached the server's host. Returns false on ECONNREFUSED. */
  #handshake(client: SimSocket, from: { host: string; port: number }, to: ConnectOptions): boolean {
    const forth = this.link(from.host, to.host);
    const back = this.link(to.host, from.host);
    const listener = this.#listeners.get(`${to.host}:${to.port}`);
    if (listener === undefined) {
      const rejected = Object.assign(new Error(`ECONNREFUSED ${to.host}:${to.port}`), { code: 'ECONNREFUSED' });
      this.#scheduler.after(back.delayMs(0), undefined, 'packet', () => client.failed(rejected));
      return false;
    }
    const server = new SimSocket({
      scheduler: this.#scheduler,
      owner: listener.owner,
      remoteAddress: from.host,
      remotePort: from.port,
      links: { forth: back, back: forth },
      flow: client.flow,
      isDialed: false,
      machineIsUp: () => this.isUp(to.host),
    });
    this.#remember(server);
    client.pairWith(server);
    server.pairWith(client);
    this.#scheduler.after(0, listener.owner, 'accept', () => {
      if (!server.isClosed) listener.accept(server);
    });
    server.opened(false);
    this.#scheduler.after(back.delayMs(0), undefined, 'packet', () => client.opened(true));
    return true;
  }

  #remember(socket: SimSocket): void {
    let sockets = this.#sockets.get(socket.owner);
    if (sockets === undefined) this.#sockets.set(socket.owner, (sockets = new Set()));
    if (sockets.size > 64) for (const old of sockets) if (old.isClosed) sockets.delete(old);
    sockets.add(socket);
  }
}
