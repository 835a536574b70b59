/**
 * Hosts the schema registry on a broker. The registry's code is loaded with the first request, or as soon as its topic
 * exists, so that the broker knows the schema IDs before an outage.
 */
import { addressText, must, RateLimitedLog, registerLimit, schemaRegistryTopic } from '@tidelog/base';
import type { RegistryRequest, RegistryResponse, SchemaRegistryApi, TopicStore } from '@tidelog/registry';
import { canonicalHost, clusterResource, type AuthorizationContext } from '@tidelog/security';
import { viaOwnListener } from '../links/peers.ts';
import type { NodeParts } from '../node-parts.ts';
import type { RunningBroker } from './broker-role.ts';

interface Loaded {
  readonly api: SchemaRegistryApi;
  readonly store: TopicStore;
  readonly maxRequestBytes: number;
}

export class SchemaRegistryRole {
  readonly #parts: NodeParts;
  readonly #listeners: RunningBroker['listeners'];
  readonly #replicas: RunningBroker['broker']['replicas'];
  #loading: Promise<Loaded> | undefined;
  #isFollowing = false;
  #isClosed = false;

  constructor(parts: NodeParts, { listeners, broker }: RunningBroker) {
    this.#parts = parts;
    this.#listeners = listeners;
    this.#replicas = broker.replicas;
    const { world, loader, logger, killSignal } = parts;
    const log = new RateLimitedLog(world, logger);
    const onError = (err: unknown): void => {
      if (!this.#isClosed) log.write('error', 'load', { err }, 'cannot load the schema registry');
    };
    loader.addPublisher({
      name: 'schema-registry',
      onMetadata: ({ topics }) => {
        if (!this.#isFollowing && topics.get(schemaRegistryTopic) !== undefined) this.#follow().catch(onError);
      },
    });
    parts.onStop(() => this.#close());
    killSignal?.addEventListener('abort', () => void this.#close().catch(onError), { once: true });
  }

  /** The largest request body that the registry accepts, in bytes. */
  async maxRequestBytes(): Promise<number> {
    return (await this.#load()).maxRequestBytes;
  }

  /** For the test kit, which writes records directly. */
  async store(): Promise<TopicStore> {
    return (await this.#load()).store;
  }

  /** Serves a request of the REST API with the ACLs of an authenticated principal. */
  async handle(
    request: Pick<RegistryRequest, 'method' | 'url' | 'body' | 'skipsConfirmation'>,
    context: AuthorizationContext,
  ): Promise<RegistryResponse> {
    const { authorizer } = this.#parts;
    const { api } = await this.#load();
    return await api.handle({
      ...request,
      principal: context.principal,
      host: canonicalHost(context.remoteAddress),
      permissions: {
        onTopic: (operation, name, purpose) =>
          authorizer.authorize(context, operation, { type: 'TOPIC', name }, purpose),
        altersCluster: (purpose) => authorizer.authorize(context, 'ALTER', clusterResource, purpose),
      },
    });
  }

  /** Serves a GET request of the console. It writes nothing, because any binary record can resemble a schema ID. */
  async browse(url: string, context: AuthorizationContext): Promise<RegistryResponse> {
    if (this.#parts.loader.image.topics.get(schemaRegistryTopic) !== undefined)
      return await this.handle({ method: 'GET', url, body: '', skipsConfirmation: true }, context);
    if (url === '/subjects') return { status: 200, body: '[]' };
    return { status: 404, body: JSON.stringify({ message: 'not found, because the schema registry is empty' }) };
  }

  /** Starts to read the topic. A request such as `GET /` loads the registry's code without doing so. */
  async #follow(): Promise<void> {
    const { store } = await this.#load();
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    store.open();
    const help = 'Whether this broker has loaded the registry, follows its topic and has lost no segment of it.';
    const isInSync = () => store.isInSync && this.#replicas.get(schemaRegistryTopic, 0)?.hasLostSegment !== true;
    this.#parts.metrics.gaugeOf({ name: 'tidelog_schema_registry_in_sync', help }, () => Number(isInSync()));
  }

  /** After a failure, the next call retries. */
  #load(): Promise<Loaded> {
    if (this.#isClosed) return Promise.reject(new Error('the broker is shutting down'));
    return (this.#loading ??= this.#create().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    }));
  }

  async #create(): Promise<Loaded> {
    const { SchemaRegistryApi, TopicStore, maxRequestBytes } = await import('@tidelog/registry');
    const { world, logger, metrics, config, loader, security } = this.#parts;
    const { nodeId, interBrokerListenerName: name } = config;
    const advertised = must(loader.image.cluster.broker(nodeId)?.endpoints.get(name));
    const network = viaOwnListener(world.network, advertised, must(this.#listeners.get(name)));
    const store = new TopicStore({
      world: { ...world, network },
      logger,
      brokers: addressText(advertised),
      clientId: `broker-${nodeId}-schema-registry`,
      security: security.outbound(name),
      idFloor: () => loader.image.schemaIdFloor,
    });
    const api = new SchemaRegistryApi({ store, world, logger });
    const gauges = {
      subjects: ['Subjects in the schema registry.', () => api.stats().subjects],
      schemas: ['Schemas in the schema registry.', () => Object.values(api.stats().schemas).reduce((a, b) => a + b)],
    } as const;
    for (const [suffix, [help, read]] of Object.entries(gauges)) {
      metrics.gaugeOf({ name: `tidelog_schema_registry_${suffix}`, help }, read);
    }
    registerLimit(metrics, {
      kind: 'schema_registry',
      unit: 'bytes',
      setting: "the schema registry's fixed capacity",
      max: () => api.stats().maxBytes,
      measure: () => api.stats().bytes,
    });
    return { api, store, maxRequestBytes };
  }

  async #close(): Promise<void> {
    this.#isClosed = true;
    const loaded = await this.#loading?.catch(() => undefined);
    await Promise.all([loaded?.store.close(), loaded?.api.close()]);
  }
}
