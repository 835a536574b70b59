import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { configDefinitions } from './config-tables.ts';
import { ignoredKey } from './ignored-keys.ts';

/** Files that declare, validate or set keys. A mention in these files does not count as a use. */
const elsewhere = [
  /\.test\.ts$|\/testing\/|packages\/cli\/|describe-configs/,
  /config\/src\/(broker\/|ignored|ineffective|.*-configs|config-validation)/,
];

/** The values of the variables with which the code builds keys. */
const prefixes: Readonly<Record<string, readonly string[]>> = {
  side: ['leader', 'follower'],
  kind: ['consumer', 'share'],
};

/** Returns a predicate that tests whether a key appears in the source, as `'num.partitions'` or `${side}.some.key`. */
function readKeys(): (name: string) => boolean {
  const root = join(import.meta.dirname, '../../..');
  const names = new Set<string>();
  for (const file of globSync('packages/*/src/**/*.ts', { cwd: root })) {
    if (elsewhere.some((pattern) => pattern.test(file))) continue;
    const source = readFileSync(join(root, file), 'utf8');
    for (const [, name = ''] of source.matchAll(/'([a-z][a-z0-9.]+)'(?!:)/g)) names.add(name);
    for (const [, variable = '', end = ''] of source.matchAll(/`\$\{(\w+)\}(\.[a-z]+\.[a-z.]+)`/g)) {
      for (const prefix of prefixes[variable] ?? []) names.add(prefix + end);
    }
  }
  return (name) => names.has(name);
}

test('every key is either used by the code or listed as ignored, but not both', () => {
  const isRead = readKeys();
  const { topic, group, broker, clientMetrics } = configDefinitions;
  const read = new Set([...topic.keys(), ...group.keys(), ...broker.keys(), ...clientMetrics.keys()].filter(isRead));
  // A broker key is also used if it is the default or a limit of a used topic or group key.
  for (const { name, synonyms } of [...topic.values(), ...group.values()]) {
    if (!read.has(name)) continue;
    for (const synonym of synonyms) read.add(synonym.name);
    for (const side of ['min', 'max']) read.add(`group.${name.replace('.', `.${side}.`)}`);
  }
  const wrong = Object.values(configDefinitions).flatMap((table) =>
    [...table.keys()].flatMap((name) => {
      const why = ignoredKey(name)?.why;
      if (read.has(name) === (why === undefined)) return [];
      return [
        why === undefined ? `${name} is neither used nor listed as ignored` : `${name} is used, but listed: ${why}`,
      ];
    }),
  );
  expect(wrong).toEqual([]);
});
