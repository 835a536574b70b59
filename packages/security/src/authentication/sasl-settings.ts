/**
 * What the settings say about SASL: by which mechanisms clients log in at each listener of this node, and by which one
 * this node logs in at others. Reads no file: the credentials follow in node-sasl.ts.
 */
import { ConfigError, type ConfigReader } from '@tidelog/config';
import { TokenSecret } from '../sasl/delegation-tokens.ts';
import type { SecurityProtocols } from '../security-protocols.ts';
import { checkTokenSettings } from './bearer-tokens.ts';

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;

export type SaslMechanism = (typeof mechanisms)[number];

export interface SaslSettings {
  /** By the name of a listener of this node. */
  readonly offered: ReadonlyMap<string, readonly SaslMechanism[]>;
  /** By the name of a listener by which others are reached. */
  readonly used: ReadonlyMap<string, SaslMechanism>;
}

export interface NodeListeners {
  readonly protocols: SecurityProtocols;
  /** Of this node. */
  readonly own: readonly string[];
  readonly interBroker: string | undefined;
  readonly controller: string | undefined;
}

export function saslSettingsOf(reader: ConfigReader, listeners: NodeListeners): SaslSettings {
  const { protocols, own, interBroker, controller } = listeners;
  const asksForSasl = (name: string | undefined): name is string =>
    name !== undefined && protocols.get(name)?.startsWith('SASL_') === true;
  const used = new Map<string, SaslMechanism>();
  const uses = (name: string | undefined, key: string): void => {
    if (asksForSasl(name)) used.set(name, mechanismOf(reader.string(key), key));
  };
  uses(interBroker, 'sasl.mechanism.inter.broker.protocol');
  uses(controller, 'sasl.mechanism.controller.protocol');
  const offered = new Map<string, readonly SaslMechanism[]>();
  for (const name of own.filter(asksForSasl)) {
    const key = reader.keyFor(name, 'sasl.enabled.mechanisms');
    const all = reader.list(key).map((mechanism) => mechanismOf(mechanism, key));
    for (const mechanism of all) {
      for (const plugIn of plugInsOf(mechanism)) {
        rejectForeignCode(reader, reader.saslKeyFor({ listener: name, mechanism }, plugIn));
      }
    }
    if (all.includes('OAUTHBEARER')) checkTokenSettings(reader, name);
    const ours = used.get(name);
    if (ours !== undefined && !all.includes(ours)) {
      throw new ConfigError(key, `${key} lacks ${ours}, by which the nodes themselves log in at ${name}`);
    }
    offered.set(name, all);
  }
  // Principals are named at every listener, also at one without a login.
  for (const name of own) rejectForeignCode(reader, reader.keyFor(name, 'principal.builder.class'));
  return { offered, used };
}

function mechanismOf(text: string, key: string): SaslMechanism {
  const known = mechanisms.find((mechanism) => mechanism === text.trim().toUpperCase());
  if (known !== undefined) return known;
  const choose = `Set ${key} to one of ${mechanisms.join(', ')}`;
  if (text.trim().toUpperCase() !== 'GSSAPI') throw new ConfigError(key, `${key}: there is no ${text}. ${choose}`);
  throw new ConfigError(
    key,
    `${key} is GSSAPI, which it also means when it is not set: Kerberos is not offered, as it needs libraries of the ` +
      `system's or of Java's. ${choose}`,
  );
}

/** The keys that name classes with a say in a login. */
function plugInsOf(mechanism: SaslMechanism): readonly string[] {
  const common = ['sasl.server.callback.handler.class', 'principal.builder.class'];
  return mechanism === 'OAUTHBEARER' ? [...common, 'sasl.oauthbearer.jwt.validator.class'] : common;
}

/** Kafka's own classes, which do what is done here anyway. */
const known = /^org\.apache\.kafka\.common\.security\.(plain|scram|oauthbearer|authenticator)\./;

/** A class that decides who may log in cannot run here, and without it others could. */
function rejectForeignCode(reader: ConfigReader, key: string): void {
  const value = reader.texts.get(key)?.trim() ?? '';
  if (value === '' || known.test(value)) return;
  throw new ConfigError(key, `${key}: code in Java that decides who may log in cannot run here: leave it out`);
}

/** Undefined where delegation tokens are not used. */
export function tokenSecretOf(reader: ConfigReader): TokenSecret | undefined {
  const key = reader.optionalString('delegation.token.secret.key');
  return key === undefined ? undefined : new TokenSecret(key);
}
