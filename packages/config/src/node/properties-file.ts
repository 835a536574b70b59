/**
 * Reads files in Java's properties format: the configuration of nodes and clients, and the users file. A line that
 * Java's rules would silently read differently than it was meant is an error. Errors name the line and never quote it,
 * because it may contain a secret.
 */
import { decodeText, lineNumberAt, readLimitedFile } from '@tidelog/base/text-file';
import { Comment, Pair, parseLines } from 'dot-properties';
import { brokerDefinition, configDefinitions } from '../config-tables.ts';
import { nearMissOf } from '../near-misses.ts';
import { authorizerKeys } from './extra-keys.ts';

export interface Property {
  readonly key: string;
  readonly value: string;
  /** The value as it is written, with its escapes. */
  readonly source: string;
  /** False if only a space or a colon separates the key from the value. */
  readonly hasEqualsSign: boolean;
  /** Returns the line and the file, for an error message. */
  readonly place: () => string;
}

/** Decodes a properties file. Bytes that are not valid text are accepted only in comments. */
export function decodeProperties(bytes: Uint8Array, path: string): string {
  return decodeText(bytes, path, { withoutComments });
}

/** Reads and decodes a properties file. */
export function readPropertiesFile(path: string): string {
  return decodeProperties(readLimitedFile(path), path);
}

/** The parser recognizes only some continuation lines that end with CR or CRLF. */
const withLineFeeds = (text: string): string => text.replaceAll(/\r\n?/g, '\n');

function withoutComments(file: string): string {
  const text = withLineFeeds(file);
  const lines = parseLines(text, true);
  return lines.map((line) => (line instanceof Comment ? '' : text.slice(line.range[0], line.range.at(-1)))).join('\n');
}

export function parseProperties(file: string, path: string): Property[] {
  const text = withLineFeeds(file);
  return parseLines(text, true).flatMap((line) => {
    if (!(line instanceof Pair)) return [];
    const [start, keyEnd, valueStart, end] = line.range;
    const place = (): string => `line ${lineNumberAt(text, start)} of ${path}`;
    const hasEqualsSign = text.slice(keyEnd, valueStart).includes('=');
    return { key: line.key, value: line.value, source: text.slice(valueStart, end), hasEqualsSign, place };
  });
}

/** Parses the configuration of a node or a client. */
export function parseConfigFile(file: string, path: string): Property[] {
  const properties = parseProperties(file, path);
  for (const property of properties) {
    const { key, value, place } = property;
    // This results from an invisible character, or from appending text in another encoding.
    if (/[^\p{ASCII}]/u.test(key)) {
      throw new Error(`${place()}: the key has a character that is not ASCII. Retype it, and save the file as UTF-8`);
    }
    if (value.includes('-----BEGIN ') && !value.includes('-----END ')) {
      throw new Error(`${place()}: the PEM text is incomplete. End each of its lines but the last with a backslash`);
    }
    checkEscapes(key, property);
    rejectLostSetting(property);
  }
  return properties;
}

/** Other formats start a comment like this. */
const commentMarker = /^(\/[/*]|;|--|rem$)/i;

/** Throws if a setting for security, durability or an address has become part of the value of another key. */
function rejectLostSetting({ key, value, source, hasEqualsSign, place }: Property): void {
  const reject = (name: string, problem: string): void => {
    const known = [...configDefinitions.broker.keys(), ...authorizerKeys, 'bootstrap.servers', 'security.protocol'];
    const lost = nearMissOf(name, known);
    if (lost !== undefined) throw new Error(`${place()}: ${lost} would be ignored, because ${problem}`);
  };
  // The options of a JAAS module have the names of settings, so only the lines after its semicolon count.
  const lines = key.endsWith('sasl.jaas.config') ? (/;\s*\\\n.*/s.exec(source)?.[0] ?? '') : source;
  for (const [, name = ''] of lines.matchAll(/\n\s*(\w+(?:\.[\w-]+)+|listeners)\s*=/g)) {
    reject(name, 'the line before it ends with a backslash. Remove that backslash');
  }
  const isSetting = /\.\w/.test(key) || brokerDefinition(key) !== undefined;
  const rest = /^[\w. -]+(?=[=:])/.exec(value)?.[0];
  if (hasEqualsSign || isSetting || commentMarker.test(key) || rest === undefined) return;
  for (const name of [rest, `${key} ${rest}`]) reject(name, 'a space ends the key. Write the line as key=value');
}

/** Parses `name=password` entries. */
export function parseUsers(file: string, path: string): Property[] {
  const users = parseProperties(file, path);
  for (const user of users) rejectEscapes(user.source, passwordEscapes, user);
  return users;
}

/** The escapes that Java's `Properties.store` writes for printable characters. */
const passwordEscapes = /\\(?:[\\=:#! ]|u[\da-fA-F]{4})/g;
/** A value with several lines or fields may also have line breaks and quotes. */
const structureEscapes = /\\(?:[\\=:#! "'n\n]|r(?=\\n)|u[\da-fA-F]{4})/g;
const structuredSecrets = /(sasl\.jaas\.config|sasl\.users|ssl\.keystore\.key|certificate\.chain|certificates)$/;
const clientSecrets = /(password|secret|token|user\.info)$/;

/** Throws if the property is the value of a secret setting, and Java's escape rules would change it. */
export function checkEscapes(setting: string, property: Property): void {
  if (!(brokerDefinition(setting)?.sensitive ?? clientSecrets.test(setting))) return;
  const { source, value } = property;
  if (!structuredSecrets.test(setting)) return rejectEscapes(source, passwordEscapes, property);
  rejectEscapes(source, structureEscapes, property);
  // These values are unescaped a second time.
  if (/sasl\.(jaas\.config|users)$/.test(setting)) rejectEscapes(value, structureEscapes, property, '\\\\\\\\');
  for (const [, password = ''] of value.matchAll(/\b(?:password|clientSecret|user_\S+?)\s*=\s*"([^"]*)"/g)) {
    if (password.includes('\n')) throw escapeError(property, '\\\\\\\\');
  }
}

function rejectEscapes(text: string, allowed: RegExp, property: Property, backslash = '\\\\'): void {
  if (text.replaceAll(allowed, '').includes('\\')) throw escapeError(property, backslash);
}

function escapeError({ place }: Property, backslash: string): Error {
  return new Error(
    `${place()}: Java's escape rules would drop a backslash from the password. ` +
      `Write it as ${backslash} if it is part of the password, or else remove it`,
  );
}
