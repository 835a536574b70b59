/** Reads the authorizer settings from the node configuration. Only Kafka's StandardAuthorizer is supported. */
import { allowEveryoneKey, ConfigError, superUsersKey, type ConfigReader } from '@tidelog/config';
import { selfPrincipal } from '../authentication/private-listener.ts';
import type { SaslSettings } from '../authentication/sasl-settings.ts';
import { superUsersOf } from './standard-authorizer.ts';

const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

export interface AuthorizerSettings {
  readonly superUsers: readonly string[];
  readonly allowEveryoneIfNoAclFound: boolean;
}

/** Returns the authorizer settings, or undefined if `authorizer.class.name` is not set and all access is allowed. */
export function authorizerSettingsOf(reader: ConfigReader, sasl: () => SaslSettings): AuthorizerSettings | undefined {
  const key = 'authorizer.class.name';
  const name = reader.get(key);
  if (name === '') return undefined;
  if (name !== standardAuthorizer) {
    const why = 'Java plug-ins cannot be loaded, and ignoring the setting would disable authorization';
    throw new ConfigError(key, `${key}: ${name} is not supported (${why}). Use ${standardAuthorizer}`);
  }
  const allowEveryone = reader.texts.get(allowEveryoneKey)?.trim().toLowerCase() || 'false';
  if (allowEveryone !== 'true' && allowEveryone !== 'false') {
    throw new ConfigError(allowEveryoneKey, `${allowEveryoneKey} is ${allowEveryone}: expected true or false`);
  }
  return {
    superUsers: [
      ...superUsersOf(reader.texts.get(superUsersKey) ?? ''),
      ...(sasl().privateListener === undefined ? [] : [selfPrincipal]),
    ],
    allowEveryoneIfNoAclFound: allowEveryone === 'true',
  };
}

const anonymous = 'User:ANONYMOUS';

/**
 * Returns warnings about likely mistakes in the authorizer settings. `nodeListeners` names the plaintext listeners that
 * carry traffic between nodes.
 */
export function authorizerWarnings(
  settings: AuthorizerSettings | undefined,
  nodeListeners: readonly string[],
): string[] {
  if (settings === undefined) return [];
  const { superUsers, allowEveryoneIfNoAclFound } = settings;
  if (superUsers.includes(anonymous)) {
    return [`${superUsersKey} includes ${anonymous}: every client of a PLAINTEXT listener has full access`];
  }
  if (nodeListeners.length === 0 || allowEveryoneIfNoAclFound) return [];
  const listeners = nodeListeners.join(' and ');
  return [
    `other nodes connect as ${anonymous} on the PLAINTEXT listener ${listeners} and are denied unless an ACL ` +
      `grants that principal CLUSTER_ACTION. Enable authentication on the listener, or add ${anonymous} ` +
      `to ${superUsersKey}`,
  ];
}
