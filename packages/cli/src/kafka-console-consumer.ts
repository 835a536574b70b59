/**
 * Translates kafka-console-consumer arguments to `tidelog consume`. Kafka's defaults are preserved: it starts at the
 * end of the topic and uses the read_uncommitted isolation level.
 */
import { parseArgs } from 'node:util';

const text = { type: 'string' } as const;
const texts = { type: 'string', multiple: true } as const;

/**
 * The fields of an output line, in Kafka's order. Each entry has the property that enables the field, its format
 * placeholder, and whether it is printed by default.
 */
const parts = [
  ['print.timestamp', 'CreateTime:%T', false],
  ['print.partition', 'Partition:%p', false],
  ['print.offset', 'Offset:%o', false],
  ['print.headers', '%h', false],
  ['print.key', '%k', false],
  ['print.value', '%s', true],
] as const;

/** Returns the arguments for `tidelog consume`. Throws for an unsupported option. */
export function consumeArguments(args: readonly string[]): string[] {
  const { values } = parseArgs({
    args: [...args],
    options: {
      'bootstrap-server': text,
      'command-config': text,
      'consumer.config': text,
      'formatter-property': texts,
      'from-beginning': { type: 'boolean' },
      group: text,
      'isolation-level': text,
      'max-messages': text,
      offset: text,
      partition: text,
      property: texts,
      'timeout-ms': text,
      topic: text,
    },
  });
  const properties = new Map(
    [...(values.property ?? []), ...(values['formatter-property'] ?? [])].map((property) => {
      const at = property.indexOf('=');
      return [property.slice(0, at), property.slice(at + 1)] as const;
    }),
  );
  const shown = parts.filter(([name, , isShown]) => (properties.get(name) ?? String(isShown)) === 'true');
  const line = shown.map(([, format]) => format).join(properties.get('key.separator') ?? '\\t');
  const same = ['bootstrap-server', 'group', 'max-messages', 'partition', 'timeout-ms', 'topic'] as const;
  const config = values['command-config'] ?? values['consumer.config'];
  return [
    ...same.flatMap((name) => (values[name] === undefined ? [] : [`--${name}`, values[name]])),
    ...(config === undefined ? [] : ['--command-config', config]),
    ...(line === '%s' ? [] : ['--format', `${line}\\n`]),
    '--from',
    values['from-beginning'] === true ? 'earliest' : (values.offset ?? 'latest'),
    '--isolation-level',
    values['isolation-level'] ?? 'read_uncommitted',
  ];
}
