/** Who decides who may do what, as `server.properties` has it. An authorizer that is not known is rejected. */
import { allowEveryoneKey, authorizerKeys, ConfigError, superUsersKey, type ConfigReader } from '@tidelog/config';
import { superUsersOf } from './standard-authorizer.ts';

const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

export interface AuthorizerSettings {
  readonly superUsers: readonly string[];
  readonly allowEveryoneIfNoAclFound: boolean;
}

/** Undefined where everybody may do everything. */
export function authorizerSettingsOf(reader: ConfigReader): AuthorizerSettings | undefined {
  const key = 'authorizer.class.name';
  const name = reader.optionalString(key);
  if (name === undefined) return undefined;
  if (name !== standardAuthorizer) {
    const why = 'plug-ins in Java cannot run here, and without it everybody may do everything';
    throw new ConfigError(key, `${key}: ${name} is not known (${why}). Use ${standardAuthorizer}`);
  }
  return {
    superUsers: superUsersOf(reader.texts.get(superUsersKey) ?? ''),
    allowEveryoneIfNoAclFound: reader.texts.get(allowEveryoneKey)?.trim().toLowerCase() === 'true',
  };
}

const anonymous = 'User:ANONYMOUS';

/** What is probably not meant. `nodeListeners` are those by which nodes reach each other. */
export function authorizerWarnings(
  settings: AuthorizerSettings | undefined,
  { reader, nodeListeners }: { readonly reader: ConfigReader; readonly nodeListeners: readonly string[] },
): string[] {
  if (settings === undefined) {
    const unused = authorizerKeys.filter((key) => reader.texts.has(key));
    return unused.length === 0
      ? []
      : [`set, but without effect while authorizer.class.name is not: ${unused.join(', ')}`];
  }
  const { superUsers, allowEveryoneIfNoAclFound } = settings;
  if (superUsers.includes(anonymous)) {
    return [`${superUsersKey} has ${anonymous}: whoever comes over a PLAINTEXT listener may do everything`];
  }
  if (nodeListeners.length === 0 || allowEveryoneIfNoAclFound) return [];
  const listeners = nodeListeners.join(' and ');
  return [
    `other nodes come as ${anonymous} over the PLAINTEXT listener ${listeners}, and are rejected unless an ACL allows ` +
      `it CLUSTER_ACTION: let them authenticate, or add ${anonymous} to ${superUsersKey}`,
  ];
}
