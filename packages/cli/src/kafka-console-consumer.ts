/**
 * Translates the arguments of kafka-console-consumer and kafka-console-share-consumer to `tidelog consume`, with
 * Kafka's defaults.
 */
import { parseArgs } from 'node:util';

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const texts = { type: 'string', multiple: true } as const;

/**
 * The fields of an output line, in Kafka's order. Each entry has the property that enables the field, its format
 * placeholder, and whether it is printed by default.
 */
const parts = [
  ['print.timestamp', 'CreateTime:%T', false],
  ['print.partition', 'Partition:%p', false],
  ['print.offset', 'Offset:%o', false],
  ['print.delivery', 'Delivery:%d', false],
  ['print.headers', '%h', false],
  ['print.key', '%k', false],
  ['print.value', '%s', true],
] as const;

/** The options that both tools have. */
const common = {
  'bootstrap-server': text,
  'command-config': text,
  'formatter-property': texts,
  group: text,
  'max-messages': text,
  property: texts,
  'timeout-ms': text,
  topic: text,
} as const;

/** Starts at the end of the topic with the read_uncommitted isolation level. Throws for an unsupported option. */
export function consumeArguments(args: readonly string[]): string[] {
  const own = {
    'consumer.config': text,
    'from-beginning': flag,
    'isolation-level': text,
    offset: text,
    partition: text,
  };
  const { values } = parseArgs({ args: [...args], options: { ...common, ...own } });
  return [
    ...unchanged(values, ['bootstrap-server', 'group', 'max-messages', 'partition', 'timeout-ms', 'topic']),
    ...unchanged({ 'command-config': values['consumer.config'], ...values }, ['command-config']),
    ...formatArguments(values),
    '--from',
    values['from-beginning'] === true ? 'earliest' : (values.offset ?? 'latest'),
    '--isolation-level',
    values['isolation-level'] ?? 'read_uncommitted',
    '--raw',
  ];
}

/** Joins the group `console-share-consumer` by default. Throws for an unsupported option. */
export function shareConsumeArguments(args: readonly string[]): string[] {
  const own = { 'consumer-config': text, release: flag, reject: flag };
  const { values } = parseArgs({ args: [...args], options: { ...common, ...own } });
  return [
    ...unchanged(values, ['bootstrap-server', 'max-messages', 'timeout-ms', 'topic', 'release', 'reject']),
    ...unchanged({ 'command-config': values['consumer-config'], ...values }, ['command-config']),
    ...formatArguments(values),
    '--share-group',
    values.group ?? 'console-share-consumer',
    '--raw',
  ];
}

/** Returns the arguments for those of the named options that were given. */
function unchanged<Name extends string>(
  values: { readonly [Key in NoInfer<Name>]?: string | boolean | undefined },
  names: readonly Name[],
): string[] {
  return names.flatMap((name) => {
    const value: string | boolean | undefined = values[name];
    if (typeof value === 'string') return [`--${name}`, value];
    return value === true ? [`--${name}`] : [];
  });
}

function formatArguments(values: { readonly property?: string[]; readonly 'formatter-property'?: string[] }): string[] {
  const properties = new Map(
    [...(values.property ?? []), ...(values['formatter-property'] ?? [])].map((property) => {
      const at = property.indexOf('=');
      return [property.slice(0, at), property.slice(at + 1)] as const;
    }),
  );
  const shown = parts.filter(([name, , isShown]) => (properties.get(name) ?? String(isShown)) === 'true');
  const line = shown.map(([, format]) => format).join(properties.get('key.separator') ?? '\\t');
  return line === '%s' ? [] : ['--format', `${line}\\n`];
}
