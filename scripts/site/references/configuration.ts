/** Generates the configuration references from the key tables. */
import { configDefinitions, ignoredKey, type ConfigDefinition } from '@tidelog/config';
import { blocks, code, table, text } from '../markdown.ts';

const introductions = {
  broker: ['Broker configuration', 'Set these keys in `server.properties` or as `KAFKA_*` environment variables.'],
  topic: ['Topic configuration', 'Set these keys when you create a topic, or later with `tidelog configs`.'],
  group: ['Group configuration', 'Set these keys for one group with `tidelog configs`.'],
} as const;

const updateModes = {
  'read-only': 'Requires a restart',
  'per-broker': 'Dynamic, per broker',
  'cluster-wide': 'Dynamic, per broker or cluster-wide',
} as const;

export function configurationReference(kind: keyof typeof introductions): string {
  const [title, introduction] = introductions[kind];
  const definitions = [...configDefinitions[kind].values()]
    .filter(({ internal }) => !internal)
    .toSorted((one, other) => one.name.localeCompare(other.name));
  const ignored = Map.groupBy(definitions, ({ name }) => ignoredKey(name)?.why);
  const supported = ignored.get(undefined) ?? [];
  ignored.delete(undefined);
  const reasons = Array.from(ignored, ([why = '', keys]) => [text(why), keys.map(({ name }) => code(name)).join(', ')]);
  return blocks(
    `# ${title}`,
    `${introduction} See [Configuration](../operate/configuration.md) for the sources of settings.`,
    '## Settings',
    ...supported.map((definition) => entryOf(definition, kind === 'broker')),
    '## Settings without effect',
    'Tidelog recognizes these Kafka settings but does not implement them. Setting one causes a warning or an error.',
    table(['Reason', 'Keys'], reasons),
  );
}

function entryOf(definition: ConfigDefinition, isBrokerKey: boolean): string {
  const { name, type, documentation, synonyms, update } = definition;
  const fallback = defaultText(definition.default);
  const valid = validValuesOf(definition);
  const facts = [
    `Type: ${type}`,
    `Default: ${fallback}`,
    ...(valid === undefined ? [] : [`Valid values: ${valid}`]),
    ...(isBrokerKey
      ? [updateModes[update]]
      : synonyms.slice(0, 1).map((synonym) => `Broker default: ${code(synonym.name)}`)),
  ];
  return blocks(`### ${name}`, text(documentation), facts.join(' · '));
}

function defaultText(value: string | null | undefined): string {
  if (value === undefined) return 'required';
  return value === null ? 'none' : code(value);
}

function validValuesOf({ validator }: ConfigDefinition): string | undefined {
  if (validator?.kind === 'oneOf') return validator.values.map(code).join(', ');
  if (validator?.kind !== 'range') return undefined;
  const { min, max, or = [] } = validator;
  const boundedRange = min === undefined ? `at most ${max}` : `${min} to ${max}`;
  const range = max === undefined ? `at least ${min}` : boundedRange;
  return [range, ...or].join(', or ');
}
