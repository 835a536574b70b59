/**
 * Parses and validates the SASL settings: the mechanisms enabled on each listener, and the mechanism that this node
 * uses to authenticate to other nodes. Credentials and files are loaded later, in node-sasl.ts.
 */
import { ConfigError, type BrokerKey, type ConfigReader } from '@tidelog/config';
import { TokenSecret } from '../sasl/delegation-tokens.ts';
import type { SecurityProtocols } from '../security-protocols.ts';
import { checkTokenSettings } from './bearer-tokens.ts';
import { privateListenerOf } from './private-listener.ts';

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;

export type SaslMechanism = (typeof mechanisms)[number];

export interface SaslSettings {
  /** The mechanisms enabled on each of this node's SASL listeners, by listener name. */
  readonly inbound: ReadonlyMap<string, readonly SaslMechanism[]>;
  /** The mechanism that this node uses to connect to other nodes, by listener name. */
  readonly outbound: ReadonlyMap<string, SaslMechanism>;
  /** The listener that admits only this node. The two maps omit it. */
  readonly privateListener: string | undefined;
}

export interface NodeListeners {
  readonly protocols: SecurityProtocols;
  /** The names of this node's listeners. */
  readonly own: readonly string[];
  readonly interBroker: string | undefined;
  readonly controller: string | undefined;
  /** The controller listener that the node has added to the configured ones. */
  readonly implied?: string | undefined;
}

export function saslSettingsOf(reader: ConfigReader, listeners: NodeListeners): SaslSettings {
  const { protocols, own, interBroker, controller } = listeners;
  const usesSasl = (name: string | undefined): name is string =>
    name !== undefined && protocols.get(name)?.startsWith('SASL_') === true;
  const outbound = new Map<string, SaslMechanism>();
  const uses = (name: string | undefined, key: `sasl.mechanism.${'inter.broker' | 'controller'}.protocol`): void => {
    if (usesSasl(name)) outbound.set(name, mechanismOf(reader.get(key), key));
  };
  uses(interBroker, 'sasl.mechanism.inter.broker.protocol');
  uses(controller, 'sasl.mechanism.controller.protocol');
  const inbound = new Map<string, readonly SaslMechanism[]>();
  for (const name of own.filter(usesSasl)) {
    const key = reader.keyFor(name, 'sasl.enabled.mechanisms');
    const all = reader.get(key).map((mechanism) => mechanismOf(mechanism, key));
    for (const mechanism of all) {
      for (const plugIn of plugInsOf(mechanism)) {
        rejectCustomClass(reader, reader.saslKeyFor({ listener: name, mechanism }, plugIn));
      }
    }
    if (all.includes('OAUTHBEARER')) checkTokenSettings(reader, name);
    const ours = outbound.get(name);
    if (ours !== undefined && !all.includes(ours)) {
      throw new ConfigError(
        key,
        `${key} must include ${ours}, which nodes use to authenticate to each other on listener ${name}`,
      );
    }
    inbound.set(name, all);
  }
  // The principal builder applies to every listener, including those without SASL.
  for (const name of own) rejectCustomClass(reader, reader.keyFor(name, 'principal.builder.class'));
  return { inbound, outbound, privateListener: privateListenerOf(reader, protocols, own, listeners.implied) };
}

function mechanismOf(text: string, key: string): SaslMechanism {
  const known = mechanisms.find((mechanism) => mechanism === text.trim().toUpperCase());
  if (known !== undefined) return known;
  const choose = `Set ${key} to one of ${mechanisms.join(', ')}`;
  if (text.trim().toUpperCase() !== 'GSSAPI')
    throw new ConfigError(key, `${key}: unknown SASL mechanism ${text}. ${choose}`);
  throw new ConfigError(
    key,
    `${key} is GSSAPI (the default), but Kerberos is not supported because it requires native or Java ` +
      `libraries. ${choose}`,
  );
}

/** Returns the configuration keys that name Java plug-in classes involved in authentication with this mechanism. */
function plugInsOf(mechanism: SaslMechanism): readonly BrokerKey[] {
  const common = ['sasl.server.callback.handler.class', 'principal.builder.class'] as const;
  return mechanism === 'OAUTHBEARER' ? [...common, 'sasl.oauthbearer.jwt.validator.class'] : common;
}

/** Matches Kafka's built-in security classes. They are accepted because Tidelog implements the same behavior. */
const known = /^org\.apache\.kafka\.common\.security\.(plain|scram|oauthbearer|authenticator)\./;

/**
 * Rejects a custom Java authentication class. Tidelog cannot run it, and ignoring it could admit clients that the class
 * would reject.
 */
function rejectCustomClass(reader: ConfigReader, key: string): void {
  const value = reader.texts.get(key)?.trim() ?? '';
  if (value === '' || known.test(value)) return;
  throw new ConfigError(key, `${key}: custom Java authentication classes are not supported. Remove this setting`);
}

/** Returns the secret for a value of `delegation.token.secret.key`. Without one, delegation tokens are disabled. */
export function tokenSecretOf(key: string | null): TokenSecret | undefined {
  return key === null ? undefined : new TokenSecret(key);
}
