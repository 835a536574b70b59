/**
 * How a node's connections are secured, both those that come and those that go. The name of a listener decides, at
 * either end: whoever connects to another node does what the listener demands by which that one is reached.
 */
import { ConfigError, SettingsError, type ConfigTexts } from '@tidelog/config';
import type { MetadataImage, MetadataLoader } from '@tidelog/metadata';
import type { ConnectionSecurity, KafkaListenerOptions } from '@tidelog/net';
import type { FirstImage } from './authentication/first-image.ts';
import { NodeSasl } from './authentication/node-sasl.ts';
import type { HttpEndpoint } from './security-config.ts';
import { protocolNumber, type SecurityProtocols } from './security-protocols.ts';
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

  /** Reads what the listeners need. Rejects with a SettingsError when something cannot be used. */
  static async open(options: NodeTlsOptions): Promise<NodeSecurity> {
    const { config, world } = options;
    const { reader, sasl: settings } = config;
    try {
      const sasl = await NodeSasl.open({ world, reader, settings });
      return new NodeSecurity(config.securityProtocols, await NodeTls.open(options), sasl);
    } catch (error) {
      throw error instanceof ConfigError ? new SettingsError([error]) : error;
    }
  }

  /** From now on users, delegation tokens and certificates are also those that the metadata has. */
  follow(loader: MetadataLoader, nodeId: number): void {
    const onMetadata = (image: MetadataImage): void => {
      this.#sasl.onMetadata(image);
      this.#tls.onSettings(image.configs.broker(nodeId));
    };
    loader.addPublisher({ name: 'security', onMetadata });
  }

  /** As it stands in a node's registration. */
  protocolNumber(listenerName: string): number {
    return protocolNumber(this.#protocols.get(listenerName));
  }

  /** For one of this node's own listeners. */
  inbound(listenerName: string, firstImage?: FirstImage): Pick<KafkaListenerOptions, 'tls' | 'sasl'> {
    return { tls: this.#tls.inbound(listenerName), sasl: this.#sasl.inbound(listenerName, firstImage) };
  }

  /** For connections to other nodes by their listener of this name. */
  outbound(listenerName: string): ConnectionSecurity {
    return { tls: this.#tls.outbound(listenerName), sasl: this.#sasl.outbound(listenerName) };
  }

  /** Rejects with a ConfigError where these could not be the dynamic settings of this broker. */
  checkSettings(texts: ConfigTexts): Promise<void> {
    return this.#tls.check(texts);
  }

  http({ host, port }: HttpEndpoint, name: 'http' | 'admin'): HttpListener {
    return { host, port, tls: this.#tls.inbound(name) };
  }

  close(): void {
    this.#tls.close();
  }
}
