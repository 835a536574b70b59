/**
 * What `server.properties` comes to for one node: roles, listeners, directories, quorum. Checks what belongs together
 * the way Kafka does and says what to change. Pure: reads no file and no environment.
 */
import {
  Checks,
  completed,
  ConfigError,
  ConfigReader,
  limitsByAddress,
  parseEndpoints,
  parseHostPorts,
  parsePort,
  parseVoters,
  rejectUnprotected,
  type Endpoint,
  type Properties,
  type Voter,
} from '@tidelog/config';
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
  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly rack: string | undefined;
  /** By listener name, as others reach this node. */
  readonly advertised: readonly Endpoint[];
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  readonly quorum:
    | { readonly kind: 'static'; readonly voters: readonly Voter[] }
    | { readonly kind: 'bootstrap'; readonly servers: readonly { host: string; port: number }[] };
  /** Undefined where everybody may do everything. */
  readonly authorizer: AuthorizerSettings | undefined;
  /** What was set and has no effect, or not the one that was meant. */
  readonly warnings: readonly string[];
}

/** Throws a SettingsError with all that is wrong. */
export function nodeConfigOf(texts: Properties): NodeConfig {
  const reader = new ConfigReader(completed(texts), texts);
  const checks = new Checks();
  const roles = checks.run(() => rolesOf(reader));
  const nodeId = checks.run(() => nodeIdOf(reader));
  const controllerListenerNames = checks.run(() => controllerListenerNamesOf(reader));
  const all = checks.run(() => parseEndpoints(reader.list('listeners').join(','), 'listeners'));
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
    }),
  );
  const quorum = checks.run(() => quorumOf(reader));
  checks.run(() => rejectVotingBroker(nodeId(), roles(), quorum()));
  const logDirs = checks.run(() => logDirsOf(reader));
  const httpListener = checks.run(() => httpListenerOf(reader, 'http.listeners'));
  const adminListener = checks.run(() => httpListenerOf(reader, 'admin.listeners'));
  const authorizer = checks.run(() => authorizerSettingsOf(reader));
  checks.run(() => limitsByAddress(reader.optionalString('max.connections.per.ip.overrides') ?? ''));
  for (const key of reader.texts.keys()) checks.run(() => rejectUnprotected(reader, key));
  reader.checkAll(checks);
  checks.finish(reader.warnings);
  const nodeListeners = [controllerListenerNames()[0] ?? '', interBrokerListenerName()].filter((name) => {
    return securityProtocols().get(name) === 'PLAINTEXT';
  });
  return {
    reader,
    nodeId: nodeId(),
    ...roles(),
    rack: reader.optionalString('broker.rack'),
    brokerListeners: listeners().broker,
    controllerListeners: listeners().controller,
    advertised: advertised(),
    interBrokerListenerName: interBrokerListenerName(),
    controllerListenerNames: controllerListenerNames(),
    securityProtocols: securityProtocols(),
    sasl: sasl(),
    logDirs: logDirs(),
    metadataLogDir: reader.optionalString('metadata.log.dir') ?? logDirs()[0] ?? '',
    quorum: quorum(),
    httpListener: httpListener(),
    adminListener: adminListener(),
    authorizer: authorizer(),
    warnings: [
      ...authorizerWarnings(authorizer(), { reader, nodeListeners }),
      ...listenerWarnings(texts, securityProtocols()),
      ...reader.warnings,
    ],
  };
}

function listenerWarnings(texts: Properties, protocols: SecurityProtocols): string[] {
  const names = ['http', 'admin', ...Array.from(protocols.keys(), (name) => name.toLowerCase())];
  const lost = [...texts.keys()].filter((key) => {
    return key.startsWith('listener.name.') && !names.some((name) => key.startsWith(`listener.name.${name}.`));
  });
  const why = 'no listener has that name (in lower case; in a variable its _ is written __)';
  return lost.length === 0 ? [] : [`set, but without effect, as ${why}: ${lost.join(', ')}`];
}

type Roles = Pick<NodeConfig, 'isBroker' | 'isController'>;

function rolesOf(reader: ConfigReader): Roles {
  const roles = reader.list('process.roles');
  if (roles.length === 0) {
    throw new ConfigError('process.roles', 'process.roles must name broker, controller or both');
  }
  return { isBroker: roles.includes('broker'), isController: roles.includes('controller') };
}

function nodeIdOf(reader: ConfigReader): number {
  const nodeId = reader.number('node.id');
  const older = reader.number('broker.id');
  if (older >= 0 && older !== nodeId) {
    throw new ConfigError(
      'broker.id',
      `broker.id is ${older} and node.id ${nodeId}: leave out broker.id, the older name`,
    );
  }
  return nodeId;
}

function controllerListenerNamesOf(reader: ConfigReader): readonly string[] {
  const names = reader.list('controller.listener.names').map((name) => name.toUpperCase());
  if (names.length > 0) return names;
  throw new ConfigError('controller.listener.names', 'controller.listener.names must name at least one listener');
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
  if (isController && controller.length === 0) reject(`have ${controllerNames[0]}, because this node is a controller`);
  if (!isController && controller.length > 0) reject(`not have ${controllerNames[0]}: this node is no controller`);
  if (isBroker && broker.length === 0) reject('have one for brokers and clients, such as PLAINTEXT://:9092');
  if (!isBroker && broker.length > 0) reject(`not have ${broker[0]?.listenerName}: this node is only a controller`);
  return { broker, controller };
}

const everywhere = ['0.0.0.0', '::'];

/**
 * advertised.listeners, completed by the listeners that it does not name. A host of "" means this machine's name, which
 * is also what a controller tells the others when it listens everywhere; clients have to be told more.
 */
function advertisedOf(
  reader: ConfigReader,
  listeners: readonly Endpoint[],
  controllerNames: readonly string[],
): readonly Endpoint[] {
  const key = 'advertised.listeners';
  const advertised = parseEndpoints(reader.list(key).join(','), key);
  for (const { listenerName, host } of advertised) {
    if (!listeners.some((listener) => listener.listenerName === listenerName)) {
      throw new ConfigError(key, `${key} has ${listenerName}, which listeners lacks`);
    }
    if (everywhere.includes(host)) throw new ConfigError(key, `${key}: clients cannot connect to ${host}`);
  }
  return listeners.map((listener) => {
    const named = advertised.find(({ listenerName }) => listenerName === listener.listenerName);
    if (named !== undefined) return named;
    if (!everywhere.includes(listener.host)) return listener;
    if (controllerNames.includes(listener.listenerName)) return { ...listener, host: '' };
    const example = `${listener.listenerName}://localhost:${listener.port}`;
    throw new ConfigError(key, `clients cannot connect to ${listener.host}: set ${key}, for example to ${example}`);
  });
}

/** The one that is named, or has the name of the protocol that brokers are to use, or speaks it; else the first. */
function interBrokerListener(
  reader: ConfigReader,
  brokerListeners: readonly Endpoint[],
  protocols: () => SecurityProtocols,
): string {
  const has = (name: string): boolean => brokerListeners.some(({ listenerName }) => listenerName === name);
  const key = 'inter.broker.listener.name';
  const named = reader.optionalString(key)?.toUpperCase();
  if (named === undefined) {
    const protocolKey = 'security.inter.broker.protocol';
    const protocol = reader.string(protocolKey).toUpperCase();
    if (has(protocol)) return protocol;
    if (protocol === 'PLAINTEXT' || brokerListeners.length === 0) return brokerListeners[0]?.listenerName ?? '';
    const speaking = brokerListeners.find(({ listenerName }) => protocols().get(listenerName) === protocol);
    if (speaking !== undefined) return speaking.listenerName;
    throw new ConfigError(protocolKey, `${protocolKey} is ${protocol}, which none of listeners speaks`);
  }
  if (brokerListeners.length > 0 && !has(named))
    throw new ConfigError(key, `${key} is ${named}, which listeners lacks`);
  return named;
}

function quorumOf(reader: ConfigReader): NodeConfig['quorum'] {
  const voters = parseVoters(reader.list('controller.quorum.voters').join(','), 'controller.quorum.voters');
  const twice = voters.find(({ nodeId }, i) => voters.findIndex((voter) => voter.nodeId === nodeId) !== i);
  if (twice !== undefined) {
    throw new ConfigError('controller.quorum.voters', `controller.quorum.voters has node ${twice.nodeId} twice`);
  }
  if (voters.length > 0) return { kind: 'static', voters };
  const key = 'controller.quorum.bootstrap.servers';
  const servers = parseHostPorts(reader.list(key).join(','), key);
  if (servers.length > 0) return { kind: 'bootstrap', servers };
  throw new ConfigError('controller.quorum.voters', `set controller.quorum.voters, or ${key} for a dynamic quorum`);
}

/** The quorum tells static voters by their ids alone. */
function rejectVotingBroker(nodeId: number, { isController }: Roles, quorum: NodeConfig['quorum']): void {
  if (isController || quorum.kind !== 'static' || quorum.voters.every((voter) => voter.nodeId !== nodeId)) return;
  throw new ConfigError(
    'node.id',
    `node.id ${nodeId} is that of a controller in controller.quorum.voters: take another`,
  );
}

function logDirsOf(reader: ConfigReader): readonly string[] {
  const key = reader.isSet('log.dirs') ? 'log.dirs' : 'log.dir';
  const logDirs = reader.list(key);
  if (logDirs.length === 0) throw new ConfigError(key, `${key} must name at least one directory`);
  return logDirs;
}

function httpListenerOf(reader: ConfigReader, key: string): HttpEndpoint | undefined {
  const [first, second] = reader.list(key);
  if (first === undefined) return undefined;
  if (second !== undefined) throw new ConfigError(key, `${key} takes one address: nothing would listen at ${second}`);
  const match = /^http(s?):\/\/(\[[^\]]*\]|[^:]*):(\d+)$/.exec(first.trim());
  if (match === null) throw new ConfigError(key, `${key}: "${first}" is not http://host:port or https://host:port`);
  const [, secure, host = '', port = ''] = match;
  return { host: host.replace(/^\[|\]$/g, ''), port: parsePort(port, key), isSecure: secure === 's' };
}
