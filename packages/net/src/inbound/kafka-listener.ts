/**
 * A listening socket and its accepted connections. The listener enforces connection limits, owns the state that its
 * connections share, and shuts them down gracefully. Each connection first passes the transport handshake
 * (tls/transport-handshake.ts), which determines the peer's initial principal.
 */
import {
  Deadlines,
  PerClientLog,
  RateLimitedLog,
  Scheduler,
  type Steps,
  type ListeningSocket,
  type Logger,
  type Metrics,
  type Millis,
  type Socket,
  type World,
} from '@tidelog/base';
import type { ClientThrottle } from '../limits/client-throttle.ts';
import {
  ConnectionLimiter,
  maxConnectionDelayMs,
  type Admission,
  type RejectedConnection,
} from '../limits/connection-limiter.ts';
import type { Dispatcher } from './dispatcher.ts';
import { FlushScheduler } from '../socket/flush-scheduler.ts';
import { InboundConnection, type ConnectionShared } from './inbound-connection.ts';
import { defaultNetworkLimits, type NetworkLimits } from '../limits/limits.ts';
import { NetworkBudgets } from '../limits/network-budgets.ts';
import { NetworkMetrics } from '../network-metrics.ts';
import type { ListenerSasl } from '../sasl/server-authenticator.ts';
import { plaintext, tlsHandshake, type ListenerTls, type TransportHandshake } from '../tls/transport-handshake.ts';

export interface KafkaListenerOptions {
  readonly world: World;
  /** The listener's name, as in `listeners`. */
  readonly name: string;
  readonly host: string;
  /** 0 selects a free port, which `KafkaListener.port` returns after start(). */
  readonly port: number;
  readonly dispatcher: Dispatcher;
  readonly limits?: Partial<NetworkLimits>;
  /** Memory budgets shared by the listeners of one process. By default the listener has its own. */
  readonly budgets?: NetworkBudgets;
  /** Counts and limits the listener's connections. By default one is created from `limits`. */
  readonly connectionLimiter?: ConnectionLimiter | undefined;
  /** If true, requests on this listener are marked as coming from brokers or controllers. */
  readonly isPrivileged?: boolean;
  /**
   * If true, all responses use the memory budget for other nodes. Otherwise a connection uses that budget from its
   * first inter-node request, because clients may share the listener.
   */
  readonly isForNodes?: boolean;
  /** TLS settings. If absent, the listener uses plaintext. */
  readonly tls?: ListenerTls | undefined;
  /** If set, clients must authenticate with SASL, even if they present a TLS certificate. */
  readonly sasl?: ListenerSasl | undefined;
  /** Enforces request and connection rate quotas. If absent, these quotas do not apply. */
  readonly clientThrottle?: ClientThrottle | undefined;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const defaultGraceMs: Millis = 5000;
let lastConnectionId = 0;

/** One pass over the connections covers all changes to credentials within this time. */
const credentialCheckDelayMs: Millis = 1000;

export class KafkaListener {
  readonly #options: KafkaListenerOptions;
  readonly #limits: NetworkLimits;
  readonly #shared: ConnectionShared;
  readonly #limiter: ConnectionLimiter;
  readonly #handshake: TransportHandshake;
  readonly #connections = new Set<InboundConnection>();
  /** Accepted sockets that have not completed the transport handshake. */
  readonly #handshaking = new Set<Socket>();
  /** The rate limit delay of the most recently accepted connection. */
  #delayMs: Millis = 0;
  #listening: ListeningSocket | undefined;
  #stopping = false;
  #isCredentialCheckDue = false;
  #onEmpty: (() => void) | undefined;

  constructor(options: KafkaListenerOptions) {
    this.#options = options;
    const { world, dispatcher, logger, metrics, tls, name: listenerName } = options;
    this.#limits = { ...defaultNetworkLimits, ...options.limits };
    const budgets = options.budgets ?? new NetworkBudgets(world, this.#limits);
    this.#limiter = options.connectionLimiter ?? new ConnectionLimiter(this.#limits);
    const log = new RateLimitedLog(world, logger);
    this.#handshake =
      tls === undefined
        ? plaintext
        : tlsHandshake({ tls, listenerName, pendingAuthentications: budgets.pendingAuthentications, log });
    this.#shared = {
      world,
      dispatcher,
      limits: this.#limits,
      budgets,
      isForNodes: options.isForNodes === true,
      sasl: options.sasl,
      clientThrottle: options.clientThrottle,
      deadlines: new Deadlines(world),
      flushScheduler: new FlushScheduler(world.timers),
      log,
      rejectionLog: new PerClientLog(world, logger),
      metrics: NetworkMetrics.of(metrics),
      onClosed: (connection) => this.#onClosed(connection),
    };
  }

  /** The bound port. Valid after start(). */
  get port(): number {
    return this.#listening?.port ?? this.#options.port;
  }

  get connectionCount(): number {
    return this.#limiter.count;
  }

  /** Starts listening. Rejects if the address cannot be bound. */
  async start(): Promise<void> {
    const { world, name, host, port, tls, logger } = this.#options;
    const onError = (error: Error): void => {
      this.#shared.log.write('warn', 'accept', { listener: name, err: error }, 'failed to accept a connection');
    };
    const handshakeDelayMs = (): Millis => this.#delayMs;
    const backlog = this.#limits.socketListenBacklogSize;
    const options = { host, port, backlog, onError, tls: tls?.options, handshakeDelayMs };
    this.#listening = await world.network.listen(options, (socket) => this.#onConnection(socket));
    this.#options.sasl?.changes?.subscribe(() => this.#checkCredentialsSoon());
    logger.info({ listener: name, host, port: this.port }, 'listening');
  }

  /**
   * Stops accepting and reading, waits up to `graceMs` (default 5 s) for in-flight requests, then closes all
   * connections.
   */
  async stop({ graceMs = defaultGraceMs }: { readonly graceMs?: Millis } = {}): Promise<void> {
    this.#stopping = true;
    await this.#listening?.close();
    for (const socket of this.#handshaking) socket.destroy();
    for (const connection of this.#connections) connection.drain();
    await this.#untilEmpty(graceMs);
    for (const connection of this.#connections) connection.close();
    this.#shared.deadlines.close();
  }

  #checkCredentialsSoon(): void {
    if (this.#isCredentialCheckDue || this.#stopping) return;
    this.#isCredentialCheckDue = true;
    this.#shared.deadlines.after(credentialCheckDelayMs, () => {
      this.#isCredentialCheckDue = false;
      void Scheduler.of(this.#options.world).run(this.#checkCredentials());
    });
  }

  *#checkCredentials(): Steps {
    for (const connection of this.#connections) {
      connection.authenticator?.checkCredentials();
      yield;
    }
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
      if (admission.kind === 'rejected') this.#logRejection(remoteAddress, admission);
      else this.#limiter.release(remoteAddress);
      socket.handle({ onData: () => undefined, onClose: () => undefined });
      socket.destroy();
      return;
    }
    this.#delayMs = admission.delayMs;
    this.#shared.metrics.connectionsChanged(name, 1);
    this.#handshaking.add(socket);
    this.#handshake(socket, (principal) => {
      this.#handshaking.delete(socket);
      if (principal === undefined) this.#release(remoteAddress);
      else this.#open(socket, principal, now + admission.delayMs);
    });
  }

  #admit(remoteAddress: string, now: Millis): Admission {
    const admission = this.#limiter.admit(remoteAddress, now);
    if (admission.kind === 'rejected') return admission;
    const waitMs = this.#options.clientThrottle?.recordConnection(remoteAddress, maxConnectionDelayMs) ?? 0;
    if (waitMs <= maxConnectionDelayMs) return { ...admission, delayMs: Math.max(admission.delayMs, waitMs) };
    this.#limiter.release(remoteAddress);
    return { kind: 'rejected', limit: 'the connection_creation_rate throttle time in ms', value: Math.ceil(waitMs) };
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
    this.#release(connection.peer.remoteAddress);
    if (this.#connections.size === 0) this.#onEmpty?.();
  }

  #release(remoteAddress: string): void {
    this.#limiter.release(remoteAddress);
    this.#shared.metrics.connectionsChanged(this.#options.name, -1);
  }

  #logRejection(remoteAddress: string, rejected: RejectedConnection): void {
    const { limit, value } = rejected;
    const listener = this.#options.name;
    this.#shared.metrics.rejectedConnections.add(1, { listener });
    const fields = { listener, remoteAddress, limit, value };
    this.#shared.log.write('warn', `rejected-${limit}`, fields, `connection rejected: ${limit} is ${value}`);
  }
}
