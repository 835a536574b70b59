/**
 * A listening socket and the connections that came by it: who may connect, what they share, and how all of it stops.
 * Before a connection is framed it passes the secure step (tls/secure-step.ts), which says who the peer is.
 */
import {
  Deadlines,
  RateLimitedLog,
  type ListeningSocket,
  type Logger,
  type Metrics,
  type Millis,
  type Socket,
  type World,
} from '@tidelog/core';
import type { ClientThrottle } from './client-throttle.ts';
import {
  ConnectionLimiter,
  connectionPatienceMs,
  type Admission,
  type RejectedConnection,
} from './connection-limiter.ts';
import type { Dispatcher } from './dispatcher.ts';
import { InboundConnection, type ConnectionShared } from './inbound-connection.ts';
import { defaultNetworkLimits, type NetworkLimits } from './limits.ts';
import { NetworkBudgets } from './network-budgets.ts';
import { NetworkMetrics } from './network-metrics.ts';
import type { SaslOptions } from './sasl/inbound-login.ts';
import { plaintext, tlsStep, type ListenerTls, type SecureStep } from './tls/secure-step.ts';
import { TurnFlush } from './turn-flush.ts';

export interface KafkaListenerOptions {
  readonly world: World;
  /** The listener's name, as in `listeners`. */
  readonly name: string;
  readonly host: string;
  /** 0 takes a free one; `port` says which after start(). */
  readonly port: number;
  readonly dispatcher: Dispatcher;
  readonly limits?: Partial<NetworkLimits>;
  /** Bytes that listeners of one process share; each has its own when left out. */
  readonly budgets?: NetworkBudgets;
  /** Where the listener's connections count; by `limits` when left out. */
  readonly gate?: ConnectionLimiter | undefined;
  /** Requests that come by this listener are marked as coming from brokers and controllers. */
  readonly isPrivileged?: boolean;
  /** Plaintext when left out. */
  readonly tls?: ListenerTls | undefined;
  /** Clients have to log in, whoever their certificate says they are. */
  readonly sasl?: SaslOptions | undefined;
  /** Clients are held back for what they take; nobody is when left out. */
  readonly pace?: ClientThrottle | undefined;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const defaultGraceMs: Millis = 5000;
let lastConnectionId = 0;

export class KafkaListener {
  readonly #options: KafkaListenerOptions;
  readonly #limits: NetworkLimits;
  readonly #shared: ConnectionShared;
  readonly #gate: ConnectionLimiter;
  readonly #secure: SecureStep;
  readonly #connections = new Set<InboundConnection>();
  /** Not secure yet. */
  readonly #opening = new Set<Socket>();
  /** Of the connection that was accepted last. */
  #delayMs: Millis = 0;
  #listening: ListeningSocket | undefined;
  #stopping = false;
  #onEmpty: (() => void) | undefined;

  constructor(options: KafkaListenerOptions) {
    this.#options = options;
    const { world, dispatcher, logger, metrics, tls, name: listenerName } = options;
    this.#limits = { ...defaultNetworkLimits, ...options.limits };
    const budgets = options.budgets ?? new NetworkBudgets(world, this.#limits);
    this.#gate = options.gate ?? new ConnectionLimiter(this.#limits);
    const log = new RateLimitedLog(world, logger);
    this.#secure = tls === undefined ? plaintext : tlsStep({ tls, listenerName, logins: budgets.logins, log });
    this.#shared = {
      world,
      dispatcher,
      limits: this.#limits,
      budgets,
      sasl: options.sasl,
      pace: options.pace,
      deadlines: new Deadlines(world),
      turnFlush: new TurnFlush(world.timers),
      log,
      metrics: NetworkMetrics.of(metrics),
      onClosed: (connection) => this.#onClosed(connection),
    };
  }

  /** The port that is listened on, after start(). */
  get port(): number {
    return this.#listening?.port ?? this.#options.port;
  }

  get connectionCount(): number {
    return this.#gate.count;
  }

  /** Rejects when the address cannot be had. */
  async start(): Promise<void> {
    const { world, name, host, port, tls, logger } = this.#options;
    const onError = (error: Error): void => {
      this.#shared.log.write('warn', 'accept', { listener: name, err: error }, 'connections cannot be accepted now');
    };
    const handshakeDelayMs = (): Millis => this.#delayMs;
    const options = { host, port, onError, tls: tls?.options, handshakeDelayMs };
    this.#listening = await world.network.listen(options, (socket) => this.#onConnection(socket));
    logger.info({ listener: name, host, port: this.port }, 'listening');
  }

  /** Stops accepting and reading, lets requests in flight finish for `graceMs` (default 5 s), then closes all. */
  async stop({ graceMs = defaultGraceMs }: { readonly graceMs?: Millis } = {}): Promise<void> {
    this.#stopping = true;
    await this.#listening?.close();
    for (const socket of this.#opening) socket.destroy();
    for (const connection of this.#connections) connection.drain();
    await this.#untilEmpty(graceMs);
    for (const connection of this.#connections) connection.close();
  }

  #untilEmpty(withinMs: Millis): Promise<void> {
    if (this.#connections.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const deadline = this.#shared.deadlines.after(withinMs, resolve);
      this.#onEmpty = () => {
        this.#shared.deadlines.cancel(deadline);
        resolve();
      };
    });
  }

  #onConnection(socket: Socket): void {
    const { remoteAddress } = socket;
    const { name, world } = this.#options;
    const now = world.clock.monotonic();
    const admission = this.#admit(remoteAddress, now);
    if (admission.kind === 'rejected' || this.#stopping) {
      if (admission.kind === 'rejected') this.#complainOfRejection(remoteAddress, admission);
      else this.#gate.release(remoteAddress);
      socket.handle({ onData: () => undefined, onClose: () => undefined });
      socket.destroy();
      return;
    }
    this.#delayMs = admission.delayMs;
    this.#shared.metrics.connectionsChanged(name, 1);
    this.#opening.add(socket);
    this.#secure(socket, (principal) => {
      this.#opening.delete(socket);
      if (principal === undefined) this.#leave(remoteAddress);
      else this.#open(socket, principal, now + admission.delayMs);
    });
  }

  #admit(remoteAddress: string, now: Millis): Admission {
    const admission = this.#gate.admit(remoteAddress, now);
    if (admission.kind === 'rejected') return admission;
    const waitMs = this.#options.pace?.connectionWaitMs(remoteAddress, connectionPatienceMs) ?? 0;
    if (waitMs <= connectionPatienceMs) return { ...admission, delayMs: Math.max(admission.delayMs, waitMs) };
    this.#gate.release(remoteAddress);
    return { kind: 'rejected', limit: 'the wait for the quota connection_creation_rate', value: Math.ceil(waitMs) };
  }

  #open(socket: Socket, principal: string, servedFrom: Millis): void {
    const connectionId = ++lastConnectionId;
    const { name: listenerName, isPrivileged = false, world } = this.#options;
    const { remoteAddress } = socket;
    const peer = { connectionId, listenerName, remoteAddress, principal, isPrivileged };
    const connection = new InboundConnection(socket, peer, this.#shared);
    this.#connections.add(connection);
    if (this.#stopping) connection.close();
    connection.mute(servedFrom - world.clock.monotonic());
  }

  #onClosed(connection: InboundConnection): void {
    this.#connections.delete(connection);
    this.#leave(connection.peer.remoteAddress);
    if (this.#connections.size === 0) this.#onEmpty?.();
  }

  #leave(remoteAddress: string): void {
    this.#gate.release(remoteAddress);
    this.#shared.metrics.connectionsChanged(this.#options.name, -1);
  }

  #complainOfRejection(remoteAddress: string, rejected: RejectedConnection): void {
    const { limit, value } = rejected;
    const listener = this.#options.name;
    this.#shared.metrics.rejectedConnections.add(1, { listener });
    const fields = { listener, remoteAddress, limit, value };
    this.#shared.log.write('warn', `rejected-${limit}`, fields, `connection refused: ${limit} is ${value}`);
  }
}
