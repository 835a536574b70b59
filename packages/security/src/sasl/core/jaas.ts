/**
 * Parses JAAS configuration, either a `sasl.jaas.config` value or a file of named entries:
 *
 *   org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" user_b="c";
 *
 *   KafkaServer { ...module required name="value"; };
 */
export interface JaasLoginModule {
  /** The login module's class name without its package, for example `PlainLoginModule`. */
  readonly module: string;
  readonly options: ReadonlyMap<string, string>;
}

interface Token {
  readonly text: string;
  readonly isQuoted: boolean;
}

/** Matches a comment, a quoted string, a punctuation character or a word. */
const tokenPattern = /\/\/[^\r\n]*|\/\*.*?\*\/|#[^\r\n]*|"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|[=;{}]|[^\s=;{}"']+/gs;

/** Parses a `sasl.jaas.config` value. Throws on a syntax error; the message never includes option values. */
export function parseJaasConfig(text: string): JaasLoginModule {
  return readLoginModule(tokensOf(text).values());
}

/** Parses a JAAS file into login modules by entry name. Throws on a syntax error, without revealing option values. */
export function parseJaasFile(text: string): ReadonlyMap<string, readonly JaasLoginModule[]> {
  const entries = new Map<string, JaasLoginModule[]>();
  const tokens = tokensOf(text);
  while (tokens.length > 0) {
    const [name, brace] = tokens.splice(0, 2);
    const end = tokens.findIndex(({ text, isQuoted }) => text === '}' && !isQuoted);
    if (name === undefined || brace?.text !== '{' || end < 0)
      throw new Error('expected entries of the form: name { ... };');
    const inside = tokens.splice(0, end + 1).slice(0, -1);
    if (tokens[0]?.text === ';') tokens.shift();
    const modules: JaasLoginModule[] = [];
    for (const rest = inside.values(); modules.length < moduleCount(inside);) modules.push(readLoginModule(rest));
    entries.set(name.text, modules);
  }
  return entries;
}

function tokensOf(text: string): Token[] {
  return Array.from(text.matchAll(tokenPattern), ({ 0: whole, 1: double, 2: single, index }) => {
    const quoted = double ?? single;
    if (quoted === undefined) return { text: whole, isQuoted: false };
    if (!quoted.includes('-----BEGIN ') && quoted.replaceAll(/\\[\\"']/g, '').includes('\\')) {
      const line = text.slice(0, index).split('\n').length;
      throw new Error(`line ${line}: Java's escape rules would drop a backslash. Write it as \\\\, or remove it`);
    }
    return { text: quoted.replaceAll(/\\(.)/gs, (_, sign: string) => escapes[sign] ?? sign), isQuoted: true };
  }).filter(({ text, isQuoted }) => isQuoted || !commentStart.test(text));
}

const commentStart = /^(\/\/|\/\*|#)/;

/** Removes the comments of a JAAS file, except for their line breaks. */
export function withoutJaasComments(text: string): string {
  return text.replaceAll(tokenPattern, (token) => (commentStart.test(token) ? token.replaceAll(/./g, '') : token));
}

const moduleCount = (tokens: readonly Token[]): number =>
  tokens.filter(({ text, isQuoted }) => text === ';' && !isQuoted).length;

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };
const flags = ['required', 'requisite', 'sufficient', 'optional'];

function readLoginModule(tokens: Iterator<Token, undefined>): JaasLoginModule {
  const module = tokens.next().value?.text ?? '';
  const flag = tokens.next().value?.text.toLowerCase() ?? '';
  if (!flags.includes(flag))
    throw new Error('expected a login module name followed by a control flag such as "required"');
  const options = new Map<string, string>();
  for (;;) {
    const name = tokens.next().value;
    if (name === undefined) throw new Error('the login module entry must end with a semicolon');
    if (name.text === ';' && !name.isQuoted) return { module: module.slice(module.lastIndexOf('.') + 1), options };
    const sign = tokens.next().value;
    const value = tokens.next().value;
    if (sign?.text !== '=' || value === undefined || (!value.isQuoted && /^[=;{}]$/.test(value.text))) {
      throw new Error(`expected name=value for ${options.size === 0 ? 'the first option' : 'one of the options'}`);
    }
    options.set(name.text, value.text);
  }
}

const oauthOptions = [
  /^(clientId|clientSecret|scope|extension_.*)$/,
  /^ssl\.truststore\.(location|type|password|certificates)$/,
  /^ssl\.keystore\.(location|type|password|key|key\.location|certificate\.chain)$/,
  /^ssl\.(key\.password|enabled\.protocols|cipher\.suites|endpoint\.identification\.algorithm)$/,
];
const usedOptions = {
  node: { PLAIN: [/^(username|password|user_.*)$/], SCRAM: [/^(username|password)$/], OAUTHBEARER: oauthOptions },
  client: { PLAIN: [/^(username|password)$/], SCRAM: [/^(username|password|tokenauth)$/], OAUTHBEARER: oauthOptions },
};

/** Returns a warning for each option that has no effect with this mechanism. */
export function jaasWarnings(
  options: JaasLoginModule['options'],
  mechanism: string,
  side: 'node' | 'client',
): string[] {
  const used = usedOptions[side][mechanism === 'PLAIN' || mechanism === 'OAUTHBEARER' ? mechanism : 'SCRAM'];
  const unused = [...options.keys()].filter((name) => !used.some((pattern) => pattern.test(name)));
  return unused.map((name) => `ignoring unsupported JAAS option ${name} of ${mechanism}`);
}
