export {
  bind,
  handler,
  noResponse,
  type BoundHandler,
  type Handle,
  type Handler,
  type NoResponse,
  type Reply,
  type VersionRange,
} from './handler.ts';
export type { RequestContext } from './request-context.ts';
export { Dispatcher } from './dispatcher.ts';
export { ConnectionLimiter, type ConnectionLimits } from './connection-limiter.ts';
export { RejectedRequestError } from './rejected-request-error.ts';
export type { AdvertisedFeatures } from './api-versions.ts';
export { KafkaListener, type KafkaListenerOptions } from './kafka-listener.ts';
export type { ListenerTls } from './tls/transport-handshake.ts';
export { NetworkBudgets } from './network-budgets.ts';
export { defaultNetworkLimits, type NetworkLimits } from './limits.ts';
export type { ConnectionSecurity } from './connection-security.ts';
export { Connection, requestFor, type RequestFor, type SendOptions } from './connection.ts';
export type { ExpectedPeers } from './peer-link.ts';
export { Connections, type Endpoint } from './connections.ts';
export { NetworkError, type NetworkErrorCode } from './network-error.ts';
export type { ClientMechanism, ServerAddress } from './sasl/mechanism.ts';
export type { ListenerSasl } from './sasl/server-authenticator.ts';
export type { ServerExchange, ServerMechanism } from './sasl/mechanism.ts';
export { BatchSender, type Batch } from './batch-sender.ts';
export { ByteBudget } from './byte-budget.ts';
export type { RequestUsage } from './call.ts';
export type {
  ChannelSendOptions,
  ControllerChannel,
  PeerConnection,
  PeerConnections,
  PeerPurpose,
  PeerSendOptions,
} from './channels.ts';
export { authenticated, challenge, failed, type ServerStep } from './sasl/core/server-exchange.ts';
export { FrameReader } from './frame.ts';
