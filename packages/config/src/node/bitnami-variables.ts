/**
 * Translates the environment variables of Bitnami's Kafka image. `KAFKA_CFG_*` variables name settings directly, and a
 * few other variables define the cluster ID, the SASL users and the TLS options.
 */
import { stringify } from 'dot-properties';
import type { ConfigTexts } from '../config-resource.ts';
import { ConfigError } from '../config-value.ts';
import { splitList } from './endpoints.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface Setting {
  readonly key: string;
  readonly value: string;
  /** The file, environment variable or option that set the key. */
  readonly origin: string;
}

export const bitnamiPrefix = 'KAFKA_CFG_';

/** Variables whose value is the default of the listed keys. */
const aliases: Readonly<Record<string, readonly string[]>> = {
  KAFKA_KRAFT_CLUSTER_ID: ['storage.cluster.id'],
  KAFKA_TLS_CLIENT_AUTH: ['ssl.client.auth'],
  KAFKA_TLS_TYPE: ['ssl.keystore.type', 'ssl.truststore.type'],
  KAFKA_CERTIFICATE_PASSWORD: ['ssl.key.password', 'ssl.keystore.password', 'ssl.truststore.password'],
  // Tidelog always uses KRaft, and the client listener needs no special treatment.
  KAFKA_ENABLE_KRAFT: [],
  KAFKA_CLIENT_LISTENER_NAME: [],
};

const votersKey = 'controller.quorum.voters';
const internalReplicaKeys = [
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'transaction.state.log.min.isr',
];

const credentials = /^KAFKA_(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD))$/;
const listenerClientAuth = /^KAFKA_TLS_(\w+)_CLIENT_AUTH$/;

/** Returns true if `bitnamiSettings` handles the variable, so that its name must not be converted to a key. */
export function isBitnamiVariable(name: string): boolean {
  return Object.hasOwn(aliases, name) || credentials.test(name) || listenerClientAuth.test(name);
}

/**
 * Yields the settings that Bitnami's variables other than `KAFKA_CFG_*` stand for, each with the variable's name.
 * @throws {ConfigError} if a user has no password. Unlike Bitnami's image, Tidelog has no default credentials.
 */
export function* bitnamiSettings(environment: Environment): Generator<Setting> {
  for (const [origin, value = ''] of Object.entries(environment)) {
    if (value === '' || !isBitnamiVariable(origin)) continue;
    const listener = listenerClientAuth.exec(origin)?.[1]?.toLowerCase();
    const keys = listener === undefined ? (aliases[origin] ?? []) : [`listener.name.${listener}.ssl.client.auth`];
    for (const key of keys) yield { key, value, origin };
  }
  const clients = usersOf(environment, 'KAFKA_CLIENT_USERS', 'KAFKA_CLIENT_PASSWORDS');
  const brokers = usersOf(environment, 'KAFKA_INTER_BROKER_USER', 'KAFKA_INTER_BROKER_PASSWORD');
  const controllers = usersOf(environment, 'KAFKA_CONTROLLER_USER', 'KAFKA_CONTROLLER_PASSWORD');
  const scopes = [
    { prefix: '', users: [...clients, ...brokers], nodeUser: brokers[0]?.[0], origin: 'KAFKA_CLIENT_USERS' },
    ...splitList(environment['KAFKA_CFG_CONTROLLER_LISTENER_NAMES'] ?? '').map((name) => {
      const prefix = `listener.name.${name.toLowerCase()}.`;
      return { prefix, users: controllers, nodeUser: controllers[0]?.[0], origin: 'KAFKA_CONTROLLER_USER' };
    }),
  ];
  for (const { prefix, users, nodeUser, origin } of scopes) {
    if (users.length > 0) yield { key: `${prefix}sasl.users`, value: stringify(users, { lineWidth: null }), origin };
    if (nodeUser !== undefined) yield { key: `${prefix}sasl.node.user`, value: nodeUser, origin };
  }
}

/** Yields the defaults in which Bitnami's image differs from Kafka. `given` holds the settings from all sources. */
export function* bitnamiDefaults(environment: Environment, given: ConfigTexts): Generator<Setting> {
  yield* singleNodeDefaults(environment, given);
  yield* securityDefaults(environment);
}

/**
 * Bitnami's image gives the internal topics one replica. Only a combined node that is the only voter gets that default
 * here, because a cluster would otherwise silently have unreplicated offsets.
 */
function* singleNodeDefaults(environment: Environment, given: ConfigTexts): Generator<Setting> {
  const origin = 'KAFKA_CFG_PROCESS_ROLES';
  const roles = splitList(given.get('process.roles') ?? '');
  if (environment[origin] === undefined || !roles.includes('broker') || !roles.includes('controller')) return;
  const nodeId = (given.get('node.id') ?? given.get('broker.id'))?.trim();
  const [voter, ...others] = splitList(given.get(votersKey) ?? standaloneVoter(given, nodeId) ?? '');
  if (voter === undefined || others.length > 0 || !voter.startsWith(`${nodeId}@`)) return;
  yield { key: votersKey, value: voter, origin };
  for (const key of internalReplicaKeys) yield { key, value: '1', origin };
}

/** Bitnami's single-node service for Kafka 4.1 names no quorum. In that case, the node itself is the voter. */
function standaloneVoter(given: ConfigTexts, nodeId: string | undefined): string | undefined {
  if (nodeId === undefined || given.has('controller.quorum.bootstrap.servers')) return undefined;
  const [name] = splitList(given.get('controller.listener.names') ?? '');
  const listener = splitList(given.get('listeners') ?? '').find((one) => one.startsWith(`${name}://`));
  const address = listener?.slice(`${name}://`.length).replace(/^(0\.0\.0\.0|\[::])?:/, 'localhost:');
  return address && `${nodeId}@${address}`;
}

function* securityDefaults(environment: Environment): Generator<Setting> {
  const origin = 'KAFKA_CFG_LISTENERS';
  const map = splitList((environment['KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP'] ?? '').toUpperCase());
  const protocols = splitList((environment[origin] ?? '').toUpperCase()).map((listener) => {
    const [name = ''] = listener.split(':');
    return map.find((entry) => entry.startsWith(`${name}:`))?.slice(name.length + 1) ?? name;
  });
  if (protocols.some((protocol) => protocol.startsWith('SASL_'))) {
    yield { key: 'sasl.enabled.mechanisms', value: 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512', origin };
  }
  if (protocols.includes('SSL')) yield { key: 'ssl.client.auth', value: 'required', origin };
}

function usersOf(environment: Environment, userVariable: string, passwordVariable: string): [string, string][] {
  const itemsOf = (name: string): string[] =>
    (name.endsWith('S') ? (environment[name] ?? '').split(/[,; ]/) : [environment[name] ?? '']).filter(Boolean);
  const users = itemsOf(userVariable);
  const passwords = itemsOf(passwordVariable);
  if (users.length === passwords.length) return users.map((user, i) => [user, passwords[i] ?? '']);
  throw new ConfigError(
    'sasl.users',
    `${userVariable} and ${passwordVariable} must have the same number of entries, but have ${users.length} and ` +
      `${passwords.length}`,
  );
}
