/** The memory and connection budgets shared by all listeners of a process. */
import { Deadlines, type Metrics, type World } from '@tidelog/core';
import { ByteBudget } from './byte-budget.ts';
import type { FrameLimits } from './frame.ts';
import { defaultNetworkLimits, type NetworkLimits } from './limits.ts';
import { PartialFrames } from './partial-frames.ts';
import { PendingAuthentications } from './sasl/pending-authentications.ts';
import { StalledConnections } from './stalled-connections.ts';

/** Every request frame has at least an API key, an API version and a correlation ID. */
const requestMinBytes = 8;

export class NetworkBudgets {
  readonly #limits: NetworkLimits;
  /** The sizes that a request may have. All connections share this object, which `resize` updates. */
  readonly requestFrames: FrameLimits;
  readonly requestBytes: ByteBudget;
  readonly responseBytes: ByteBudget;
  /** Responses to other nodes, so that clients cannot starve replication or the quorum. */
  readonly nodeResponseBytes: ByteBudget;
  readonly partialFrames: PartialFrames;
  /** Incomplete frames of other nodes, which must not wait for those of clients. */
  readonly nodeFrames: PartialFrames;
  /** Incomplete frames of unauthenticated connections. */
  readonly unauthenticatedFrames: PartialFrames;
  readonly pendingAuthentications: PendingAuthentications;
  /** Connections that the peer has half-closed. The limit is too low for them to restrict other clients' pipelining. */
  readonly halfClosedConnections: StalledConnections;
  /**
   * Paused connections with queued or pipelined requests, on which unread data would hide a half-close. Their clients
   * are usually still connected, so the limit is far above the point where backpressure starts.
   */
  readonly pausedConnections: StalledConnections;

  constructor(world: World, limits: Partial<NetworkLimits> = {}) {
    const all = { ...defaultNetworkLimits, ...limits };
    this.#limits = all;
    this.requestFrames = { minBytes: requestMinBytes, maxBytes: all.socketRequestMaxBytes };
    this.requestBytes = new ByteBudget(all.queuedMaxRequestBytes);
    this.responseBytes = new ByteBudget(all.unreadResponsesMaxBytes);
    this.nodeResponseBytes = new ByteBudget(all.unreadResponsesMaxBytes);
    const deadlines = new Deadlines(world);
    this.partialFrames = new PartialFrames(all, world.clock, deadlines);
    this.nodeFrames = new PartialFrames(all, world.clock, deadlines);
    const unauthenticatedLimits = { ...all, partialFramesMaxBytes: all.unauthenticatedFramesMaxBytes };
    this.unauthenticatedFrames = new PartialFrames(unauthenticatedLimits, world.clock, deadlines);
    this.pendingAuthentications = new PendingAuthentications(all, deadlines);
    this.halfClosedConnections = new StalledConnections(all.pipelinedRequestsMaxBytes / 2);
    this.pausedConnections = new StalledConnections(all.pipelinedRequestsMaxBytes * 2);
  }

  /** Applies a new socket.request.max.bytes, also to open connections. */
  resize({ socketRequestMaxBytes, partialFramesMaxBytes }: NetworkLimits): void {
    Object.assign(this.requestFrames, { maxBytes: socketRequestMaxBytes });
    Object.assign(this.#limits, { partialFramesMaxBytes });
  }

  registerMetrics(metrics: Metrics): void {
    const help = 'Size of the responses that clients have not read yet, including those being prepared.';
    metrics.gaugeOf({ name: 'tidelog_network_unread_response_bytes', help }, () => this.responseBytes.used);
    const nodeHelp = 'Size of the responses that other nodes have not read yet, including those being prepared.';
    const name = 'tidelog_network_unread_node_response_bytes';
    metrics.gaugeOf({ name, help: nodeHelp }, () => this.nodeResponseBytes.used);
  }
}
