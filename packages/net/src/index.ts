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
} from './handlers/handler.ts';
export type { RequestContext } from './handlers/request-context.ts';
export { Dispatcher } from './inbound/dispatcher.ts';
export { ConnectionLimiter, type ConnectionLimits } from './limits/connection-limiter.ts';
export { RejectedRequestError } from './rejected-request-error.ts';
export type { AdvertisedFeatures } from './handlers/api-versions.ts';
export { KafkaListener, type KafkaListenerOptions } from './inbound/kafka-listener.ts';
export type { ListenerTls } from './tls/transport-handshake.ts';
export { NetworkBudgets } from './limits/network-budgets.ts';
export { defaultNetworkLimits, type NetworkLimits } from './limits/limits.ts';
export type { ConnectionSecurity } from './outbound/connection-security.ts';
export { Connection, requestFor, type RequestFor, type SendOptions } from './outbound/connection.ts';
export type { ExpectedPeers } from './outbound/peer-link.ts';
export { Connections, type Endpoint } from './outbound/connections.ts';
export { NetworkError, type NetworkErrorCode } from './network-error.ts';
export type { ClientMechanism, ServerAddress } from './sasl/mechanism.ts';
export type { ListenerSasl } from './sasl/server-authenticator.ts';
export type { ServerExchange, ServerMechanism } from './sasl/mechanism.ts';
export { BatchSender, type Batch } from './outbound/batch-sender.ts';
export { ByteBudget } from './socket/byte-budget.ts';
export type { RequestUsage } from './inbound/call.ts';
export type {
  ChannelSendOptions,
  ControllerChannel,
  PeerConnection,
  PeerConnections,
  PeerPurpose,
  PeerSendOptions,
} from './outbound/channels.ts';
export {
  authenticated,
  challenge,
  failed,
  type CredentialStatus,
  type ServerStep,
} from './sasl/core/server-exchange.ts';
export { FrameReader } from './socket/frame.ts';
