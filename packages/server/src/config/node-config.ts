/**
 * Parses and validates one node's settings: roles, listeners, directories and quorum. It applies the same consistency
 * checks as Kafka, and each error explains the fix. This module reads no files and no environment variables.
 */
import { getHeapStatistics } from 'node:v8';
import {
  allowedConfigsKey,
  Checks,
  ConfigError,
  ConfigReader,
  impliedListenerOf,
  limitsByAddress,
  parseEndpoints,
  parseHostPorts,
  parsePort,
  parseStartupTopics,
  parseTopicConfigRules,
  parseVoters,
  rejectUnenforcedSetting,
  rejectZookeeperMode,
  Settings,
  staticWarnings,
  withImpliedSettings,
  type Endpoint,
  type NodeLayout,
  type Properties,
  type Voter,
} from '@tidelog/config';
import type { SchemaRegistryOptions } from '@tidelog/console';
import { isSamePath } from '@tidelog/base';
import {
  authorizerSettingsOf,
  authorizerWarnings,
  saslSettingsOf,
  securityProtocolsOf,
  type AuthorizerSettings,
  type HttpEndpoint,
  type SecurityConfig,
  type SecurityProtocols,
} from '@tidelog/security';

export interface NodeConfig extends SecurityConfig {
  readonly settings: Settings;
  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly rack: string | undefined;
  /** The address at which clients and other nodes reach each listener. */
  readonly advertised: readonly Endpoint[];
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  readonly quorum:
    | { readonly kind: 'static'; readonly voters: readonly Voter[] }
    | { readonly kind: 'bootstrap'; readonly servers: readonly { host: string; port: number }[] };
  /** Undefined if authorization is disabled. */
  readonly authorizer: AuthorizerSettings | undefined;
  readonly layout: NodeLayout;
  /** The registry that the console uses to decode records. */
  readonly schemaRegistry: SchemaRegistryOptions | undefined;
  /** Warnings about settings that are ignored or probably do not have the intended effect. */
  readonly warnings: readonly string[];
}

/**
 * Parses and validates a node's settings.
 * @throws {SettingsError} listing every invalid setting.
 */
export function nodeConfigOf(texts: Properties): NodeConfig {
  const reader = new ConfigReader(withImpliedSettings(texts), texts);
  const checks = new Checks();
  checks.run(() => rejectZookeeperMode(texts));
  const roles = checks.run(() => rolesOf(reader));
  const nodeId = checks.run(() => nodeIdOf(reader));
  const controllerListenerNames = checks.run(() => controllerListenerNamesOf(reader));
  const all = checks.run(() => parseEndpoints(reader.get('listeners').join(','), 'listeners'));
  const listeners = checks.run(() => splitListeners(all(), roles(), controllerListenerNames()));
  const securityProtocols = checks.run(() => securityProtocolsOf(reader, all(), controllerListenerNames()));
  const advertised = checks.run(() => advertisedOf(reader, all(), controllerListenerNames()));
  const interBrokerListenerName = checks.run(() => interBrokerListener(reader, listeners().broker, securityProtocols));
  const sasl = checks.run(() =>
    saslSettingsOf(reader, {
      protocols: securityProtocols(),
      own: all().map(({ listenerName }) => listenerName),
      interBroker: roles().isBroker ? interBrokerListenerName() : undefined,
      controller: controllerListenerNames()[0],
      implied: impliedListenerOf(texts),
    }),
  );
  const quorum = checks.run(() => quorumOf(reader));
  checks.run(() => rejectVotingBroker(nodeId(), roles(), quorum()));
  const logDirs = checks.run(() => logDirsOf(reader));
  const httpListener = checks.run(() => httpListenerOf(reader, 'http.listeners'));
  const adminListener = checks.run(() => httpListenerOf(reader, 'admin.listeners'));
  const registryListener = checks.run(() => httpListenerOf(reader, 'schema.registry.listeners'));
  const schemaRegistry = checks.run(() => schemaRegistryOf(reader));
  const authorizer = checks.run(() => authorizerSettingsOf(reader, sasl));
  const protocols = checks.run(() => {
    const used = [...all().map(({ listenerName }) => listenerName), ...controllerListenerNames()];
    const http = { http: httpListener(), admin: adminListener(), registry: registryListener() };
    return protocolsInUse(used, securityProtocols(), http);
  });
  reader.checkSpelling(checks, protocols);
  checkOtherSettings(reader, checks);
  checks.finish(reader.warnings);
  const nodeListeners = [controllerListenerNames()[0] ?? '', interBrokerListenerName()].filter((name) => {
    return securityProtocols().get(name) === 'PLAINTEXT' && name !== sasl().privateListener;
  });
  const layout = { protocols: protocols(), logDirs: logDirs(), ...roles() };
  return {
    reader,
    settings: new Settings(reader.texts, getHeapStatistics().heap_size_limit),
    layout,
    nodeId: nodeId(),
    ...roles(),
    rack: reader.get('broker.rack') ?? undefined,
    brokerListeners: listeners().broker,
    controllerListeners: listeners().controller,
    advertised: advertised(),
    interBrokerListenerName: interBrokerListenerName(),
    controllerListenerNames: controllerListenerNames(),
    securityProtocols: securityProtocols(),
    sasl: sasl(),
    logDirs: logDirs(),
    metadataLogDir: reader.get('metadata.log.dir') ?? logDirs()[0] ?? '',
    quorum: quorum(),
    httpListener: httpListener(),
    adminListener: adminListener(),
    registryListener: registryListener(),
    schemaRegistry: schemaRegistry(),
    authorizer: authorizer(),
    warnings: [
      ...authorizerWarnings(authorizer(), nodeListeners),
      ...reader.warnings,
      ...staticWarnings(texts, layout),
    ],
  };
}

/** Validates the settings that `NodeConfig` has no field for. */
function checkOtherSettings(reader: ConfigReader, checks: Checks): void {
  checks.run(() => limitsByAddress(reader.get('max.connections.per.ip.overrides')));
  checks.run(() => parseTopicConfigRules(reader.get(allowedConfigsKey)));
  checks.run(() => parseStartupTopics(reader.get('create.topics')));
  checks.run(() => checkGroupSettings(reader));
  for (const key of reader.texts.keys()) checks.run(() => rejectUnenforcedSetting(reader, key));
  reader.checkAll(checks);
}

function protocolsInUse(
  names: readonly string[],
  protocols: SecurityProtocols,
  http: Readonly<Record<string, HttpEndpoint | undefined>>,
): NodeLayout['protocols'] {
  const inUse = new Map<string, string>();
  for (const [name, endpoint] of Object.entries(http)) {
    if (endpoint !== undefined) inUse.set(name, endpoint.isSecure ? 'SSL' : 'PLAINTEXT');
  }
  for (const name of names) inUse.set(name.toLowerCase(), protocols.get(name) ?? 'PLAINTEXT');
  return inUse;
}

function checkGroupSettings(reader: ConfigReader): void {
  const protocols = 'group.coordinator.rebalance.protocols';
  if (!reader.get(protocols).includes('classic')) {
    throw new ConfigError(protocols, `${protocols} must include classic: that protocol cannot be disabled`);
  }
  const assignors = 'group.consumer.assignors';
  if (reader.get(assignors).length === 0) {
    throw new ConfigError(assignors, `${assignors} is empty: set it to uniform, range or both`);
  }
}

type Roles = Pick<NodeConfig, 'isBroker' | 'isController'>;

function rolesOf(reader: ConfigReader): Roles {
  const roles = reader.get('process.roles');
  if (roles.length === 0) {
    throw new ConfigError('process.roles', 'process.roles is empty: set it to broker, controller or broker,controller');
  }
  return { isBroker: roles.includes('broker'), isController: roles.includes('controller') };
}

function nodeIdOf(reader: ConfigReader): number {
  const nodeId = reader.get('node.id');
  const older = reader.get('broker.id');
  if (older >= 0 && older !== nodeId) {
    throw new ConfigError(
      'broker.id',
      `broker.id (${older}) differs from node.id (${nodeId}): remove broker.id, which is a legacy alias of node.id`,
    );
  }
  return nodeId;
}

function controllerListenerNamesOf(reader: ConfigReader): readonly string[] {
  const names = reader.get('controller.listener.names').map((name) => name.toUpperCase());
  if (names.length > 0) return names;
  throw new ConfigError(
    'controller.listener.names',
    'controller.listener.names must contain at least one listener name, such as CONTROLLER',
  );
}

function splitListeners(
  listeners: readonly Endpoint[],
  { isBroker, isController }: Roles,
  controllerNames: readonly string[],
): { readonly broker: readonly Endpoint[]; readonly controller: readonly Endpoint[] } {
  const controller = listeners.filter(({ listenerName }) => controllerNames.includes(listenerName));
  const broker = listeners.filter(({ listenerName }) => !controllerNames.includes(listenerName));
  const reject = (why: string): never => {
    throw new ConfigError('listeners', `listeners must ${why}`);
  };
  if (isController && controller.length === 0)
    reject(`include ${controllerNames[0]} because this node has the controller role`);
  if (!isController && controller.length > 0)
    reject(`not include ${controllerNames[0]} because this node does not have the controller role`);
  if (isBroker && broker.length === 0) reject('include a listener for clients and brokers, such as PLAINTEXT://:9092');
  if (!isBroker && broker.length > 0)
    reject(`not include ${broker[0]?.listenerName} because this node does not have the broker role`);
  return { broker, controller };
}

const wildcardHosts = ['0.0.0.0', '::'];

/**
 * Returns the advertised address of every listener: its entry in `advertised.listeners`, or else its bind address. An
 * empty host stands for this machine's host name. A controller listener that is bound to all interfaces advertises that
 * host name. A broker listener that is bound to all interfaces must be listed in `advertised.listeners`.
 */
function advertisedOf(
  reader: ConfigReader,
  listeners: readonly Endpoint[],
  controllerNames: readonly string[],
): readonly Endpoint[] {
  const key = 'advertised.listeners';
  const advertised = parseEndpoints(reader.get(key)?.join(',') ?? '', key);
  for (const { listenerName, host } of advertised) {
    if (!listeners.some((listener) => listener.listenerName === listenerName)) {
      throw new ConfigError(key, `${key} contains the listener ${listenerName}, which is not defined in listeners`);
    }
    if (wildcardHosts.includes(host))
      throw new ConfigError(
        key,
        `${key}: clients cannot connect to ${host}; use a host name or address that they can reach`,
      );
  }
  return listeners.map((listener) => {
    const named = advertised.find(({ listenerName }) => listenerName === listener.listenerName);
    if (named !== undefined) return named;
    if (!wildcardHosts.includes(listener.host)) return listener;
    if (controllerNames.includes(listener.listenerName)) return { ...listener, host: '' };
    const example = `${listener.listenerName}://localhost:${listener.port}`;
    throw new ConfigError(key, `cannot advertise ${listener.host} to clients: set ${key}, for example to ${example}`);
  });
}

/**
 * Selects the inter-broker listener. It is `inter.broker.listener.name` if that is set, or else the listener whose name
 * equals `security.inter.broker.protocol`. If no listener has that name, the fallback is the first broker listener for
 * PLAINTEXT, and the first listener with a matching protocol for any other protocol.
 */
function interBrokerListener(
  reader: ConfigReader,
  brokerListeners: readonly Endpoint[],
  protocols: () => SecurityProtocols,
): string {
  const has = (name: string): boolean => brokerListeners.some(({ listenerName }) => listenerName === name);
  const key = 'inter.broker.listener.name';
  const named = reader.get(key)?.toUpperCase();
  if (named === undefined) {
    const protocolKey = 'security.inter.broker.protocol';
    const protocol = reader.get(protocolKey).toUpperCase();
    if (has(protocol)) return protocol;
    if (protocol === 'PLAINTEXT' || brokerListeners.length === 0) return brokerListeners[0]?.listenerName ?? '';
    const matching = brokerListeners.find(({ listenerName }) => protocols().get(listenerName) === protocol);
    if (matching !== undefined) return matching.listenerName;
    throw new ConfigError(protocolKey, `${protocolKey} is ${protocol}, but no entry in listeners uses that protocol`);
  }
  if (brokerListeners.length > 0 && !has(named))
    throw new ConfigError(key, `${key} is ${named}, which is not defined in listeners`);
  return named;
}

function quorumOf(reader: ConfigReader): NodeConfig['quorum'] {
  const voters = parseVoters(reader.get('controller.quorum.voters').join(','), 'controller.quorum.voters');
  const twice = voters.find(({ nodeId }, i) => voters.findIndex((voter) => voter.nodeId === nodeId) !== i);
  if (twice !== undefined) {
    throw new ConfigError(
      'controller.quorum.voters',
      `controller.quorum.voters lists node ${twice.nodeId} more than once`,
    );
  }
  if (voters.length > 0) return { kind: 'static', voters };
  const key = 'controller.quorum.bootstrap.servers';
  const servers = parseHostPorts(reader.get(key).join(','), key);
  if (servers.length > 0) return { kind: 'bootstrap', servers };
  throw new ConfigError(
    'controller.quorum.voters',
    `no controller quorum is configured: set controller.quorum.voters (static quorum) or ${key} (dynamic quorum)`,
  );
}

/** Rejects a broker that has the ID of a static voter, because the quorum identifies static voters only by ID. */
function rejectVotingBroker(nodeId: number, { isController }: Roles, quorum: NodeConfig['quorum']): void {
  if (isController || quorum.kind !== 'static' || quorum.voters.every((voter) => voter.nodeId !== nodeId)) return;
  throw new ConfigError(
    'node.id',
    `node.id ${nodeId} belongs to a controller in controller.quorum.voters: give this broker a different node.id`,
  );
}

function logDirsOf(reader: ConfigReader): readonly string[] {
  const key = reader.isSet('log.dirs') ? 'log.dirs' : 'log.dir';
  const logDirs = reader.get(key) ?? [];
  if (logDirs.length === 0) throw new ConfigError(key, `${key} must contain at least one directory`);
  const cordoned = reader.get('cordoned.log.dirs');
  const unknown =
    cordoned.join() === '*' ? undefined : cordoned.find((path) => !logDirs.some((one) => isSamePath(one, path)));
  if (unknown !== undefined) {
    const expected = `expected entries of ${key} (${logDirs.join(', ')}), or only *`;
    throw new ConfigError('cordoned.log.dirs', `invalid entry ${unknown} in cordoned.log.dirs: ${expected}`);
  }
  return logDirs;
}

function httpListenerOf(
  reader: ConfigReader,
  key: `${'http' | 'admin' | 'schema.registry'}.listeners`,
): HttpEndpoint | undefined {
  const [first, second] = reader.get(key);
  if (first === undefined) return undefined;
  if (second !== undefined) throw new ConfigError(key, `${key} supports only one address: remove ${second}`);
  const match = /^http(s?):\/\/(\[[^\]]*\]|[^:]*):(\d+)$/.exec(first.trim());
  if (match === null)
    throw new ConfigError(key, `${key}: invalid address "${first}": expected http://host:port or https://host:port`);
  const [, secure, host = '', port = ''] = match;
  return { host: host.replace(/^\[|\]$/g, ''), port: parsePort(port, key), isSecure: secure === 's' };
}

const urlKey = 'admin.schema.registry.url';
const userKey = 'admin.schema.registry.basic.auth.user.info';
const tokenKey = 'admin.schema.registry.bearer.auth.token';

/**
 * Returns the settings of the console's schema registry, or undefined if none is configured.
 * @throws {ConfigError} if a setting is invalid. The message omits the value, which may contain a password.
 */
function schemaRegistryOf(reader: ConfigReader): SchemaRegistryOptions | undefined {
  const url = reader.get(urlKey);
  if (url === null) return undefined;
  if (!/^https?:\/\/[^\s,@?#]+$/.test(url) || !URL.canParse(url)) {
    const expected = 'one http:// or https:// URL without credentials, such as http://registry:8081';
    throw new ConfigError(urlKey, `invalid ${urlKey}: expected ${expected}. Put credentials in ${userKey}`);
  }
  const user = reader.get(userKey);
  const token = reader.get(tokenKey);
  if (user) return { url, authorization: `Basic ${Buffer.from(user).toString('base64')}` };
  if (token && !/^[!-~]+$/.test(token)) {
    throw new ConfigError(tokenKey, `invalid ${tokenKey}: expected printable ASCII characters without spaces`);
  }
  return { url, authorization: token ? `Bearer ${token}` : undefined };
}
