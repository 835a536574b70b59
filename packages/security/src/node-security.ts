/**
 * TLS and SASL for a node's inbound and outbound connections. The listener name selects the settings in both
 * directions: an outbound connection uses the security protocol of the listener that it connects to.
 */
import { ConfigError, SettingsError, type ConfigTexts } from '@tidelog/config';
import type { MetadataImage, MetadataLoader } from '@tidelog/metadata';
import type { ConnectionSecurity, KafkaListenerOptions } from '@tidelog/net';
import type { FirstImage } from './authentication/first-image.ts';
import type { NodeOAuth } from './authentication/node-oauth.ts';
import { NodeSasl } from './authentication/node-sasl.ts';
import type { UserAuthenticator } from './authentication/user-authenticator.ts';
import type { HttpEndpoint } from './security-config.ts';
import { protocolNumber, type SecurityProtocols } from './security-protocols.ts';
import type { ExpiringCertificate } from './tls/certificate-watch.ts';
import type { HttpListener } from './tls/https.ts';
import { NodeTls, type NodeTlsOptions } from './tls/node-tls.ts';

export class NodeSecurity {
  readonly #protocols: SecurityProtocols;
  readonly #tls: NodeTls;
  readonly #sasl: NodeSasl;

  private constructor(protocols: SecurityProtocols, tls: NodeTls, sasl: NodeSasl) {
    this.#protocols = protocols;
    this.#tls = tls;
    this.#sasl = sasl;
  }

  /** Loads the certificates and credentials of all listeners. Rejects with a SettingsError if any are invalid. */
  static async open(options: NodeTlsOptions): Promise<NodeSecurity> {
    const { config, world, logger } = options;
    const { reader, sasl: settings } = config;
    try {
      const sasl = await NodeSasl.open({ world, logger, reader, settings });
      const tls = await NodeTls.open(options);
      sasl.watchUsersFile();
      return new NodeSecurity(config.securityProtocols, tls, sasl);
    } catch (error) {
      throw error instanceof ConfigError ? new SettingsError([error]) : error;
    }
  }

  /** Subscribes to metadata updates, which supply SCRAM users, delegation tokens and dynamic TLS settings. */
  subscribe(loader: MetadataLoader, nodeId: number): void {
    const onMetadata = (image: MetadataImage): void => {
      this.#sasl.onMetadata(image);
      this.#tls.onSettings(image.configs.broker(nodeId));
    };
    loader.addPublisher({ name: 'security', onMetadata });
  }

  /** Returns the ID of the listener's security protocol, as used in broker and controller registrations. */
  protocolNumber(listenerName: string): number {
    return protocolNumber(this.#protocols.get(listenerName));
  }

  /** Returns the TLS and SASL options for one of this node's listeners. */
  inbound(listenerName: string, firstImage?: FirstImage): Pick<KafkaListenerOptions, 'tls' | 'sasl'> {
    return { tls: this.#tls.inbound(listenerName), sasl: this.#sasl.inbound(listenerName, firstImage) };
  }

  /** Returns the TLS and SASL options for connections to the named listener on other nodes. */
  outbound(listenerName: string): ConnectionSecurity {
    return { tls: this.#tls.outbound(listenerName), sasl: this.#sasl.outbound(listenerName) };
  }

  /** Validates proposed dynamic broker settings. Rejects with a ConfigError if their TLS settings are unusable. */
  checkSettings(texts: ConfigTexts): Promise<void> {
    return this.#tls.check(texts);
  }

  /**
   * Returns the SASL users of these listeners, or undefined if none of the listeners authenticates its clients with
   * SASL or client certificates.
   */
  usersOf(listenerNames: readonly string[]): UserAuthenticator | undefined {
    const authenticates = (name: string): boolean =>
      this.#protocols.get(name)?.startsWith('SASL_') === true ||
      this.#tls.inbound(name)?.options().requestCert === true;
    return listenerNames.some(authenticates) ? this.#sasl.usersOf(listenerNames) : undefined;
  }

  /** Returns the users that this node authenticates as, and whether its configuration defines them. */
  nodeUsers(): ReturnType<NodeSasl['nodeUsers']> {
    return this.#sasl.nodeUsers();
  }

  /** Returns the SASL users that the node's configuration defines. */
  configuredUsers(): ReadonlySet<string> {
    return this.#sasl.configuredUsers();
  }

  /** Sets the function that is called after `sasl.users.file` has changed. */
  onUsersReloaded(listener: () => void): void {
    this.#sasl.onUsersReloaded(listener);
  }

  http({ host, port }: HttpEndpoint, name: 'http' | 'admin' | 'registry'): HttpListener {
    return { host, port, tls: this.#tls.inbound(name) };
  }

  get oauth(): Pick<NodeOAuth, 'failures' | 'probe'> {
    return this.#sasl.oauth;
  }

  expiringCertificates(): ExpiringCertificate[] {
    return this.#tls.expiring();
  }

  close(): void {
    this.#tls.close();
    this.#sasl.close();
  }
}
