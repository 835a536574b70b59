/** The part of a node's configuration that determines how its connections are secured. */
import type { ConfigReader, Endpoint } from '@tidelog/config';
import type { SaslSettings } from './authentication/sasl-settings.ts';
import type { SecurityProtocols } from './security-protocols.ts';

export interface SecurityConfig {
  readonly reader: ConfigReader;
  /** The listeners that brokers and clients connect to. */
  readonly brokerListeners: readonly Endpoint[];
  readonly controllerListeners: readonly Endpoint[];
  readonly interBrokerListenerName: string;
  /** `controller.listener.names`. This node connects to controllers through the first one. */
  readonly controllerListenerNames: readonly string[];
  /** The security protocol of each listener, by listener name. */
  readonly securityProtocols: SecurityProtocols;
  readonly sasl: SaslSettings;
  readonly httpListener: HttpEndpoint | undefined;
  readonly adminListener: HttpEndpoint | undefined;
  readonly registryListener: HttpEndpoint | undefined;
}

export interface HttpEndpoint {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
}
