/** The worker's view of its broker: a `World`, a logger, credentials and ACLs that the broker's thread supplies. */
import { createNodeWorld, type Logger, type LogLevel, type Uuid, type World } from '@tidelog/base';
import type { Remote } from '@tidelog/base/worker';
import type { AclImage } from '@tidelog/metadata';
import type { ConnectionSecurity } from '@tidelog/net';
import { allowAll, StandardAuthorizer, type Authorizer } from '@tidelog/security';
import type { BrokerState } from '../admin/route.ts';
import type { ClusterEvent } from '../api/events.ts';
import type { BrokerFunctions, ForwardedRequest, GeneratorId, WorkerSettings } from './messages.ts';
import { relayedNetwork } from './socket-relay.ts';

export class BrokerLink {
  readonly world: World;
  readonly logger: Logger;
  readonly security: ConnectionSecurity;
  readonly state: BrokerState;
  /** Decides with a copy of the ACLs that is at least as recent as the last request. */
  readonly authorizer: Authorizer;
  readonly #broker: Remote<BrokerFunctions>;
  readonly #settings: WorkerSettings;
  #current: Authorizer = allowAll;
  #acls = { version: 0, loaded: Promise.resolve() };
  #clockOffsetMs = 0;

  constructor(broker: Remote<BrokerFunctions>, settings: WorkerSettings) {
    this.#broker = broker;
    this.#settings = settings;
    const own = createNodeWorld();
    this.world = {
      ...own,
      clock: { monotonic: () => own.clock.monotonic(), wall: () => own.clock.wall() + this.#clockOffsetMs },
      network: relayedNetwork((port, options) => broker.notify('connect', port, options)),
    };
    const at =
      (level: LogLevel): Logger[LogLevel] =>
      (fields, message) =>
        broker.notify('log', level, fields, message);
    this.logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
    const name = settings.saslMechanism;
    this.security = { sasl: name === undefined ? undefined : { name, authenticate: (to) => this.#authenticate(to) } };
    this.state = {
      history: async () => ({
        events: await this.#readPages<ClusterEvent>(await broker.call('events')),
        since: await broker.call('historyStart'),
      }),
      brokerChanges: () => broker.call('brokerChanges'),
      configuredUsers: () => broker.call('configuredUsers'),
      remoteLogsOf: (topicId) => broker.call('remoteLogsOf', topicId),
    };
    this.authorizer = {
      allowsAll: settings.authorizer === undefined,
      authorize: (...args) => this.#current.authorize(...args),
      authorizeAny: (...args) => this.#current.authorizeAny(...args),
    };
  }

  /** Applies the broker's state at the time of a request. The request must not be served before this resolves. */
  onRequest({ aclVersion, logLevel, clockOffsetMs }: ForwardedRequest): Promise<void> {
    this.logger.level = logLevel ?? 'info';
    this.#clockOffsetMs = clockOffsetMs;
    return this.#updateAcls(aclVersion);
  }

  /** Updates the ACLs, and returns whether the credentials of a request are still valid. */
  async recheck(requestId: number): Promise<boolean> {
    const { isValid, aclVersion } = await this.#broker.call('recheck', requestId);
    await this.#updateAcls(aclVersion);
    return isValid;
  }

  #updateAcls(version: number): Promise<void> {
    const { authorizer: settings } = this.#settings;
    if (settings === undefined || version <= this.#acls.version) return this.#acls.loaded;
    const load = async (): Promise<void> => {
      const authorizer = new StandardAuthorizer({ world: this.world, logger: this.logger, ...settings });
      authorizer.onAclChanges(await this.#readPages<[Uuid, AclImage]>(await this.#broker.call('acls')));
      this.#current = authorizer;
    };
    this.#acls = { version, loaded: this.#acls.loaded.then(load) };
    return this.#acls.loaded;
  }

  async #readPages<T>(id: GeneratorId): Promise<T[]> {
    const items: T[] = [];
    for (;;) {
      const step = await this.#broker.call('next', id);
      if (step.done === true) return items;
      items.push(...(step.value as T[]));
    }
  }

  async *#authenticate({ host, port }: { host: string; port: number }): AsyncGenerator<Uint8Array, void, Buffer> {
    const id = await this.#broker.call('authenticate', { host, port });
    let step = await this.#broker.call('next', id);
    while (step.done !== true) step = await this.#broker.call('next', id, yield Buffer.from(step.value as Uint8Array));
  }
}
