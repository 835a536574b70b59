/** TLS setup of a node: the certificates of every TLS listener that the node serves or connects to. */
import { maxTextFileBytes } from '@tidelog/base/text-file';
import { withImageSecrets, type ConfigTexts, type Properties } from '@tidelog/config';
import type { ConnectionSecurity, ListenerTls } from '@tidelog/net';
import type { SecurityConfig } from '../security-config.ts';
import { usesTls } from '../security-protocols.ts';
import { expiringCertificates, watchCertificates } from './certificate-watch.ts';
import type { CertificateWatch, CertificateWatchOptions, ExpiringCertificate } from './certificate-watch.ts';
import { ListenerCertificates } from './listener-certificates.ts';

export interface NodeTlsOptions extends CertificateWatchOptions {
  readonly config: SecurityConfig;
}

export class NodeTls {
  readonly #certificates = new Map<string, ListenerCertificates>();
  readonly #options: NodeTlsOptions;
  readonly #static: Properties;
  /** The dynamic configuration of this broker. */
  #dynamic: ConfigTexts = new Map();
  #watch: CertificateWatch | undefined;

  private constructor(options: NodeTlsOptions) {
    const { config, world } = options;
    this.#options = options;
    this.#static = withImageSecrets(config.reader.texts, (path) => world.disk.readFile(path, maxTextFileBytes));
  }

  /** Loads the certificates and starts watching them. Rejects with a ConfigError if any are missing or invalid. */
  static async open(options: NodeTlsOptions): Promise<NodeTls> {
    const tls = new NodeTls(options);
    const { securityProtocols, brokerListeners, controllerListeners, ...config } = options.config;
    const own = [...brokerListeners, ...controllerListeners].map(({ listenerName }) => listenerName);
    const used = new Set([...own, config.interBrokerListenerName, ...config.controllerListenerNames]);
    for (const name of used) if (usesTls(securityProtocols.get(name))) await tls.#read(name, own.includes(name));
    if (config.httpListener?.isSecure === true) await tls.#read('http', true);
    if (config.adminListener?.isSecure === true) await tls.#read('admin', true);
    if (config.registryListener?.isSecure === true) await tls.#read('registry', true);
    tls.#watch = watchCertificates(tls.#certificates, options);
    return tls;
  }

  inbound(listenerName: string): ListenerTls | undefined {
    return this.#certificates.get(listenerName)?.inbound;
  }

  outbound(listenerName: string): ConnectionSecurity['tls'] {
    const certificates = this.#certificates.get(listenerName);
    return certificates && (() => certificates.outbound);
  }

  /** Applies this broker's updated dynamic configuration and reloads any certificates that changed. */
  onSettings(texts: ConfigTexts): void {
    if (texts === this.#dynamic) return;
    this.#dynamic = texts;
    this.#watch?.refresh();
  }

  /** Validates proposed dynamic broker settings. Rejects with a ConfigError if their TLS settings are unusable. */
  async check(texts: ConfigTexts): Promise<void> {
    for (const [name, certificates] of this.#certificates) {
      const isAffected = [...texts.keys()].some((key) => key.startsWith(`listener.name.${name.toLowerCase()}.ssl.`));
      if (isAffected) await certificates.check(new Map([...this.#static, ...texts]));
    }
  }

  expiring(): ExpiringCertificate[] {
    return expiringCertificates(this.#certificates, this.#options.world.clock.wall());
  }

  close(): void {
    this.#watch?.stop();
  }

  async #read(listenerName: string, isListening: boolean): Promise<void> {
    const { disk } = this.#options.world;
    const texts = (): Properties => new Map([...this.#static, ...this.#dynamic]);
    this.#certificates.set(listenerName, await ListenerCertificates.read({ texts, listenerName, isListening, disk }));
  }
}
