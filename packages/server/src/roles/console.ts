import { openAdmin } from '@tidelog/console';
import { hasRemoteData } from '@tidelog/metadata';
import { cordonedBrokers, type RemoteLog } from '@tidelog/operations';
import type { AuthenticationOptions, AuthorizationContext, UnreadResponses } from '@tidelog/security';
import { allowedHostsOf } from '../http/allowed-hosts.ts';
import type { NodeParts } from '../node-parts.ts';
import type { RunningBroker } from './broker-role.ts';
import type { SchemaRegistryRole } from './schema-registry.ts';

export interface ConsoleOptions {
  readonly adminToken: string | undefined;
  readonly unreadResponses: UnreadResponses;
}

/** Starts the web console and admin API. They connect to this broker as a client, on the inter-broker listener. */
export function startConsole(
  parts: NodeParts,
  { listeners }: RunningBroker,
  { adminToken, unreadResponses, registry }: ConsoleOptions & { readonly registry: SchemaRegistryRole | undefined },
): void {
  const { world, logger, config, events, killSignal } = parts;
  const { settings, interBrokerListenerName: name } = config;
  const security = parts.security.outbound(name);
  const { host: bound = '', port } = listeners.get(name) ?? {};
  // With TLS, use the advertised host, because it must match the certificate.
  const named = security.tls && config.advertised.find(({ listenerName }) => listenerName === name)?.host;
  const host = named ?? bound;
  const isWildcard = ['', '0.0.0.0', '::'].includes(host);
  const listener = config.adminListener && { ...parts.security.http(config.adminListener, 'admin'), killSignal };
  const drained = (): ReadonlySet<number> => cordonedBrokers(parts.loader.image);
  const remoteLogsOf = (topicId: string): ReadonlyMap<number, RemoteLog> => {
    const logs = new Map<number, RemoteLog>();
    for (const [index, { remote }] of parts.loader.image.topics.getById(topicId)?.partitions ?? []) {
      if (remote === undefined || !hasRemoteData(remote)) continue;
      logs.set(index, { sizeInBytes: remote.sizeInBytes, endOffset: remote.endOffset });
    }
    return logs;
  };
  const options = {
    world,
    logger,
    listener,
    ...accessOptionsOf(parts, config.adminListener, adminToken),
    authorizer: config.authorizer,
    acls: () => parts.loader.image.acls,
    quotas: parts.quotas,
    unreadResponses,
    history: events.history,
    drained,
    remoteLogsOf,
    configuredUsers: () => [...parts.security.configuredUsers()],
    maxMemoryBytes: () => settings.current['admin.max.memory.bytes'],
    security,
    schemaRegistry: config.schemaRegistry,
    builtInRegistry:
      registry &&
      ((url: string, context: AuthorizationContext, body?: string) =>
        body === undefined ? registry.browse(url, context) : registry.handle({ method: 'POST', url, body }, context)),
    idleIntervalMs: settings.current['admin.chart.idle.interval.ms'],
  };
  const urlHost = host.includes(':') ? `[${host}]` : host;
  const address = isWildcard ? '127.0.0.1' : urlHost;
  const opened = openAdmin(options, `${address}:${port}`);
  parts.onStop(async () => await (await opened)?.close());
}

/** Returns the credentials and the host names that the console or the schema registry accepts. */
export function accessOptionsOf(
  { config, security }: NodeParts,
  listener: { readonly host: string } | undefined,
  adminToken: string | undefined,
): { authentication: AuthenticationOptions; allowedHosts: string[] } {
  const { settings } = config;
  const authentication = {
    token: adminToken === undefined ? undefined : { value: adminToken, principal: settings.current['admin.principal'] },
    // Authentication is required if any broker listener requires it, because the unauthenticated listeners may be
    // reachable only from a trusted network.
    users: security.usersOf(config.brokerListeners.map(({ listenerName }) => listenerName)),
    failedDelayMs: settings.current['connection.failed.authentication.delay.ms'],
  };
  return { authentication, allowedHosts: allowedHostsOf(config, listener) };
}
