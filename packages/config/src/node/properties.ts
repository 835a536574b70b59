/**
 * Where settings come from, weakest first: `server.properties`, `KAFKA_*` variables, `--override key=value`.
 *
 * Environment variables follow the apache/kafka image, so that its compose files carry over: the prefix goes, then
 * `___` becomes `-`, `__` becomes `_`, `_` becomes `.`, all in lower case: KAFKA_NODE_ID is node.id.
 */
import { parse } from 'dot-properties';
import { withProvidedValues } from './config-providers.ts';

export type Properties = ReadonlyMap<string, string>;

/** Variables that the Kafka image reads for its own purposes, or clients, and that are no settings. */
const notSettings = new Set([
  'KAFKA_BOOTSTRAP_SERVERS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_LOG4J_LOGGERS',
  'KAFKA_LOG4J_ROOT_LOGLEVEL',
  'KAFKA_TOOLS_LOG4J_LOGLEVEL',
  'KAFKA_JMX_OPTS',
  'KAFKA_JMX_PORT',
  'KAFKA_JMX_HOSTNAME',
  'KAFKA_VERSION',
  'KAFKA_HOME',
  'KAFKA_DEBUG',
]);

export interface PropertySources {
  /** The text of server.properties. */
  readonly file?: string | undefined;
  /** Where that is, for messages. */
  readonly path?: string | undefined;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** `key=value` each. */
  readonly overrides?: readonly string[];
}

interface Setting {
  readonly key: string;
  readonly value: string;
  /** The file, variable or option that it comes from. */
  readonly origin: string;
}

export function collectProperties(sources: PropertySources): Map<string, string> {
  const texts = new Map(Array.from(settingsOf(sources), ({ key, value }) => [key, value]));
  const provided = withProvidedValues(texts, sources.environment ?? {});
  // A blank at the end of a line is not seen, and a file with a secret mostly ends in a line break.
  return new Map(Array.from(provided, ([key, value]) => [key, value.trim()]));
}

/** Where a key was set, in the words of whoever set it; for one that is not set, the file in which to set it. */
export function originOf(key: string, sources: PropertySources): string | undefined {
  const setting = [...settingsOf(sources)].findLast((one) => one.key === key);
  return setting?.origin ?? sources.path;
}

/** Everything that is set, the weakest first. */
function* settingsOf({
  file = '',
  path = 'server.properties',
  environment = {},
  overrides = [],
}: PropertySources): Generator<Setting> {
  for (const [key, value] of Object.entries(parse(file) as Record<string, string>)) yield { key, value, origin: path };
  // Where the image of Kafka has its users, when they are not in the settings.
  const jaasFile = /-Djava\.security\.auth\.login\.config=(\S+)/.exec(environment['KAFKA_OPTS'] ?? '')?.[1];
  if (jaasFile !== undefined) yield { key: 'sasl.jaas.file', value: jaasFile, origin: 'KAFKA_OPTS' };
  for (const [name, value] of Object.entries(environment)) {
    if (value === undefined || !name.startsWith('KAFKA_') || notSettings.has(name)) continue;
    yield { key: keyOfVariable(name), value, origin: name };
  }
  for (const override of overrides) {
    const at = override.indexOf('=');
    if (at <= 0) throw new Error(`--override takes key=value, not "${override}"`);
    yield { key: override.slice(0, at).trim(), value: override.slice(at + 1).trim(), origin: '--override' };
  }
}

function keyOfVariable(name: string): string {
  return name
    .slice('KAFKA_'.length)
    .toLowerCase()
    .replace(/_{1,3}/g, (run) => (run.length === 3 ? '-' : run.length === 2 ? '_' : '.'));
}
