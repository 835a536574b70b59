/**
 * Explains why a valid setting has no effect. Nodes log these reasons as warnings, for the static configuration at
 * startup and for dynamic configuration whenever it changes, and the CLI prints them.
 */
import { isSamePath } from '@tidelog/base';
import type { ConfigDefinition } from './config-definition.ts';
import { ConfigResourceType, type ConfigTexts } from './config-resource.ts';
import { brokerDefinition, configDefinitions, isListenerKey, unprefixedKey } from './config-tables.ts';
import { ignoredKey } from './ignored-keys.ts';
import { splitList } from './node/endpoints.ts';
import { authorizerKeys } from './node/extra-keys.ts';

/** The parts of a node's configuration that determine whether other settings have an effect. */
export interface NodeLayout {
  /**
   * The security protocol of each listener that the node serves or connects to, by lowercase name. Includes `http` and
   * `admin` if they are enabled.
   */
  readonly protocols: ReadonlyMap<string, string>;
  readonly logDirs: readonly string[];
  readonly isBroker: boolean;
}

/** Static keys that have no effect if another key is set, mapped to that key. */
const overriddenBy = new Map([
  ['log.dir', 'log.dirs'],
  ['controller.quorum.bootstrap.servers', 'controller.quorum.voters'],
  ['security.inter.broker.protocol', 'inter.broker.listener.name'],
  ['admin.token.file', 'admin.token'],
]);

/**
 * Returns warnings about the static settings that have no effect. Keys with the same reason share one warning, because
 * some environments set dozens of them.
 */
export function staticWarnings(texts: ConfigTexts, layout: NodeLayout): string[] {
  const keysByReason = new Map<string, string[]>();
  for (const [name, text] of texts) {
    const why = whyOtherKeyPrevails(name, texts) ?? whyBrokerKeyIsIneffective(name, text, layout);
    if (why !== undefined) keysByReason.set(why, [...(keysByReason.get(why) ?? []), name]);
  }
  const protocols = splitList(texts.get(protocolsKey) ?? '');
  const unsupported = protocols.filter((protocol) => protocol === 'streams');
  return [
    ...Array.from(keysByReason, ([why, keys]) => `ignoring settings because ${why}: ${keys.join(', ')}`),
    ...unsupported.map((kind) => `ignoring ${kind} in ${protocolsKey} because ${kind} groups are not supported`),
  ];
}

function whyOtherKeyPrevails(name: string, texts: ConfigTexts): string | undefined {
  const isSet = (key: string): boolean => (texts.get(key) ?? '') !== '';
  if (authorizerKeys.includes(name) && !isSet('authorizer.class.name')) return 'authorizer.class.name is not set';
  const winner = overriddenBy.get(name);
  return winner !== undefined && isSet(name) && isSet(winner) ? `${winner} is set` : undefined;
}

const protocolsKey = 'group.coordinator.rebalance.protocols';

export interface DynamicSetting {
  readonly resourceType: number;
  /** Empty for the cluster-wide default of a broker setting. */
  readonly resourceName: string;
  readonly name: string;
  readonly text: string;
}

/**
 * Returns the reason why a dynamic setting has no effect, or undefined if it has one. Without `layout`, omits the
 * reasons that depend on a node's listeners and log directories.
 */
export function whyIneffective(setting: DynamicSetting, layout?: NodeLayout): string | undefined {
  const { resourceType, resourceName, name, text } = setting;
  const { topic, group, clientMetrics } = configDefinitions;
  if (resourceType !== ConfigResourceType.BROKER) {
    const definition = topic.get(name) ?? group.get(name) ?? clientMetrics.get(name);
    return definition && whyIgnored(definition, text);
  }
  // A controller of another version may have accepted such a key.
  if (brokerDefinition(name)?.update === 'read-only') return 'it is read only from the static configuration';
  if (name === 'unclean.leader.election.enable' && resourceName !== '') {
    return 'the controller uses only the topic setting and the cluster-wide default';
  }
  const isControllerKey = /^(ssl\.|max\.connection)/.test(unprefixedKey(name));
  if (layout?.isBroker === false && resourceName !== '' && !isControllerKey) return 'this node is not a broker';
  return whyBrokerKeyIsIneffective(name, text, layout);
}

function whyIgnored(definition: ConfigDefinition, text: string): string | undefined {
  return text.trim() === definition.default ? undefined : ignoredKey(definition.name)?.why;
}

/** The keys that accept the prefix `listener.name.<listener>.`. */
const listenerKeys = [
  /^ssl\./,
  /^sasl\.(?!mechanism\.|.+\.file$)/,
  /^(principal\.builder\.class|connections\.max\.reauth\.ms|max\.connection(s|s\.per\.ip|\.creation\.rate))$/,
];
/** The keys that also accept the prefix `listener.name.<listener>.<mechanism>.`. */
const mechanismKeys = /^(sasl\.(jaas\.config|server\.callback\..+|oauthbearer\..+)|connections\.max\.reauth\.ms)$/;
const mechanisms = ['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer'];

function whyBrokerKeyIsIneffective(name: string, text: string, layout: NodeLayout | undefined): string | undefined {
  const definition = brokerDefinition(name);
  if (definition === undefined) return undefined;
  const key = unprefixedKey(name);
  if (ignoredKey(key) !== undefined) return whyIgnored(definition, text);
  if (layout === undefined) return undefined;
  const isLogDir = (path: string): boolean => path === '*' || layout.logDirs.some((one) => isSamePath(one, path));
  if (name === 'cordoned.log.dirs' && !splitList(text).every(isLogDir)) {
    return 'a listed directory is not in log.dirs';
  }
  if (!isListenerKey(name)) {
    const isDefault = text.trim() === definition.default;
    const missing = isDefault ? undefined : missingProtocol(key, [...layout.protocols.values()]);
    return missing && `no listener of this node uses ${missing}`;
  }
  const [, , listener = '', ...parts] = name.split('.');
  const protocol = layout.protocols.get(listener);
  if (protocol === undefined) {
    return 'no listener has that name (write the name in lowercase; in an environment variable, write _ as __)';
  }
  const acceptsPrefix =
    parts.join('.') === key
      ? listenerKeys.some((pattern) => pattern.test(key))
      : mechanisms.includes(parts[0] ?? '') && mechanismKeys.test(key);
  if (!acceptsPrefix) return 'the key does not accept that listener or SASL mechanism prefix';
  const missing = missingProtocol(key, [protocol]);
  return missing && `the listener ${listener} does not use ${missing}`;
}

/** Returns the security feature that a key configures, if none of the security protocols includes it. */
function missingProtocol(key: string, protocols: readonly string[]): 'TLS' | 'SASL' | undefined {
  if (key.startsWith('ssl.') && !protocols.some((protocol) => protocol.endsWith('SSL'))) return 'TLS';
  const isSasl = key.startsWith('sasl.') || key === 'connections.max.reauth.ms';
  return isSasl && !protocols.some((protocol) => protocol.startsWith('SASL_')) ? 'SASL' : undefined;
}
