/** The memory, time and connection budgets shared by all listeners of a process. */
import { Deadlines, type Metrics, type Millis, type World } from '@tidelog/base';
import { ByteBudget } from '../socket/byte-budget.ts';
import { ClientTime } from './client-time.ts';
import { ConnectionBudget } from './connection-budget.ts';
import type { FrameLimits } from '../socket/frame.ts';
import { defaultNetworkLimits, type NetworkLimits } from './limits.ts';
import { PartialFrames } from './partial-frames.ts';
import { PendingAuthentications } from '../sasl/pending-authentications.ts';

/** Every request frame has at least an API key, an API version and a correlation ID. */
const requestMinBytes = 8;
/** A request or response normally completes within this time, even on a busy broker. */
const normalWaitMs: Millis = 5000;

export class NetworkBudgets {
  readonly #limits: NetworkLimits;
  /** The sizes that a request may have. All connections share this object, which `resize` updates. */
  readonly requestFrames: FrameLimits;
  /** The requests that wait for the disk or for replication. See `RequestContext.chargeWrite`. */
  readonly writeBytes: ByteBudget;
  readonly responseBytes: ByteBudget;
  /** Responses to other nodes, so that clients cannot starve replication or the quorum. */
  readonly nodeResponseBytes: ByteBudget;
  readonly partialFrames: PartialFrames;
  /** Incomplete frames of other nodes, which must not wait for those of clients. */
  readonly nodeFrames: PartialFrames;
  /** Incomplete frames of unauthenticated connections. */
  readonly unauthenticatedFrames: PartialFrames;
  readonly pendingAuthentications: PendingAuthentications;
  /** All client connections. The limit is far above the point where backpressure starts. */
  readonly clientConnections: ConnectionBudget;
  /** The connections of other nodes, which an overload by clients must not close. */
  readonly nodeConnections: ConnectionBudget;
  readonly clientTime: ClientTime;
  readonly #abandonedByClients = new Map<string, ByteBudget>();
  readonly #abandonedByNodes = new Map<string, ByteBudget>();

  constructor(world: World, limits: Partial<NetworkLimits> = {}) {
    const all = { ...defaultNetworkLimits, ...limits };
    this.#limits = all;
    this.requestFrames = { minBytes: requestMinBytes, maxBytes: all.socketRequestMaxBytes };
    this.writeBytes = new ByteBudget(all.queuedMaxRequestBytes);
    this.responseBytes = new ByteBudget(all.unreadResponsesMaxBytes);
    this.nodeResponseBytes = new ByteBudget(all.unreadResponsesMaxBytes);
    const deadlines = new Deadlines(world);
    this.partialFrames = new PartialFrames(all, world.clock, deadlines);
    this.nodeFrames = new PartialFrames(all, world.clock, deadlines);
    const unauthenticatedLimits = { ...all, partialFramesMaxBytes: all.unauthenticatedFramesMaxBytes };
    this.unauthenticatedFrames = new PartialFrames(unauthenticatedLimits, world.clock, deadlines);
    this.pendingAuthentications = new PendingAuthentications(all, deadlines);
    const { clock } = world;
    // Writes, unread responses and all other requests get a third each, unless writes have a higher limit.
    const writeBytes = Number.isFinite(all.queuedMaxRequestBytes) ? all.queuedMaxRequestBytes : 0;
    const maxBytes = Math.max(writeBytes, all.unreadResponsesMaxBytes) + 2 * all.unreadResponsesMaxBytes;
    this.clientConnections = new ConnectionBudget({ clock, maxBytes, minWaitMs: normalWaitMs });
    this.nodeConnections = new ConnectionBudget({ clock, maxBytes, minWaitMs: normalWaitMs });
    this.clientTime = new ClientTime(world);
  }

  /** The requests of one API whose connections have closed but whose handlers are still running. */
  abandonedRequests(apiName: string, isNode: boolean): ByteBudget {
    const budgets = isNode ? this.#abandonedByNodes : this.#abandonedByClients;
    let budget = budgets.get(apiName);
    if (budget === undefined) budgets.set(apiName, (budget = new ByteBudget(this.#limits.unreadResponsesMaxBytes / 2)));
    return budget;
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
    const heldHelp = 'Estimated memory of the requests and unsent responses of client connections.';
    const held = { name: 'tidelog_network_connection_memory_bytes', help: heldHelp };
    metrics.gaugeOf(held, () => this.clientConnections.used);
  }
}
