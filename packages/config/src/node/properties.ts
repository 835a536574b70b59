/**
 * Collects a node's settings. In increasing order of precedence, the sources are the variable `TIDELOG_DEFAULTS`, which
 * the image and the systemd unit set, `server.properties`, `KAFKA_*` environment variables and `--override key=value`.
 *
 * Variable names follow the apache/kafka Docker image, so its Compose files work unchanged. The prefix is removed, the
 * name is lowercased, and `___` becomes `-`, `__` becomes `_` and `_` becomes `.`. For example, KAFKA_NODE_ID sets
 * node.id. The `KAFKA_CFG_*` variables of Bitnami's image work the same way and take precedence.
 */
import {
  bitnamiDefaults,
  bitnamiPrefix,
  bitnamiSettings,
  isBitnamiVariable,
  type Setting,
} from './bitnami-variables.ts';
import { withProvidedValues } from './config-providers.ts';
import { parseConfigFile, readPropertiesFile } from './properties-file.ts';

export type Properties = ReadonlyMap<string, string>;

/** `KAFKA_*` variables that the Kafka image or clients use, and that are not broker settings. */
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
  /** The contents of server.properties. */
  readonly file?: string | undefined;
  /** The path of server.properties, for error messages. */
  readonly path?: string | undefined;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Each item has the form `key=value`. */
  readonly overrides?: readonly string[];
}

export function collectProperties(sources: PropertySources): Map<string, string> {
  const provided = withProvidedValues(textsOf(settingsOf(sources)), sources.environment ?? {});
  // Trim the values: trailing spaces are easy to miss, and a secret file usually ends with a newline.
  return new Map(Array.from(provided, ([key, value]) => [key, value.trim()]));
}

/** Reads a properties file that no variable overrides, such as a client's. */
export function readProperties(path: string): Map<string, string> {
  return collectProperties({ file: readPropertiesFile(path), path });
}

/** Returns the file, variable or option that set a key. For an unset key, returns the path of the properties file. */
export function originOf(key: string, sources: PropertySources): string | undefined {
  const setting = settingsOf(sources).findLast((one) => one.key === key);
  return setting?.origin ?? sources.path;
}

/** Returns all settings, lowest precedence first. */
function settingsOf(sources: PropertySources): Setting[] {
  const given = [...givenSettingsOf(sources)];
  return [...bitnamiDefaults(sources.environment ?? {}, textsOf(given)), ...given];
}

function textsOf(settings: readonly Setting[]): Map<string, string> {
  return new Map(settings.map(({ key, value }) => [key, value]));
}

function* givenSettingsOf({
  file = '',
  path = 'server.properties',
  environment = {},
  overrides = [],
}: PropertySources): Generator<Setting> {
  yield* settingsIn(environment['TIDELOG_DEFAULTS'] ?? '', 'TIDELOG_DEFAULTS');
  yield* settingsIn(file, path);
  // Users of the Kafka image pass their JAAS file through this Java system property.
  const jaasFile = /-Djava\.security\.auth\.login\.config=(\S+)/.exec(environment['KAFKA_OPTS'] ?? '')?.[1];
  if (jaasFile !== undefined) yield { key: 'sasl.jaas.file', value: jaasFile, origin: 'KAFKA_OPTS' };
  yield* bitnamiSettings(environment);
  const names = Object.keys(environment).filter(
    (name) => name.startsWith('KAFKA_') && !notSettings.has(name) && !isBitnamiVariable(name),
  );
  const rank = (name: string): number => Number(name.startsWith(bitnamiPrefix));
  for (const name of names.toSorted((a, b) => rank(a) - rank(b))) {
    const value = environment[name];
    if (value !== undefined) yield { key: keyOfVariable(name), value, origin: name };
  }
  for (const override of overrides) {
    const at = override.indexOf('=');
    if (at <= 0) throw new Error(`invalid --override "${override.split(/[^\w.-]/)[0]}": expected key=value`);
    yield { key: override.slice(0, at).trim(), value: override.slice(at + 1).trim(), origin: '--override' };
  }
}

function settingsIn(text: string, origin: string): Setting[] {
  return parseConfigFile(text, origin).map(({ key, value }) => ({ key, value, origin }));
}

function keyOfVariable(name: string): string {
  const isBitnami = name.startsWith(bitnamiPrefix);
  const key = name
    .slice((isBitnami ? bitnamiPrefix : 'KAFKA_').length)
    .toLowerCase()
    .replace(/_{1,3}/g, (run) => {
      if (run.length === 3) return '-';
      return run.length === 2 ? '_' : '.';
    });
  // Bitnami's image keeps the single underscore in the listener names SASL_SSL and SASL_PLAINTEXT.
  return isBitnami ? key.replace(/^(listener\.name\.sasl)\.(ssl|plaintext)\./, '$1_$2.') : key;
}
