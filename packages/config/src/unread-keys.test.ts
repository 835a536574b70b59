import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { configDefinitions } from './config-tables.ts';
import { unreadKey } from './unread-keys.ts';

/** Where keys are declared, checked or set, which is not reading them. */
const elsewhere = [
  /\.test\.ts$|\/testing\/|packages\/cli\//,
  /config\/src\/(broker\/|unread|.*-configs|config-validation)/,
];

/** Keys that stand as a text in the code, outside the tables: `'num.partitions'`, and `${side}.replication.rate`. */
function readKeys(): (name: string) => boolean {
  const root = join(import.meta.dirname, '../../..');
  const names = new Set<string>();
  const templates: RegExp[] = [];
  for (const file of globSync('packages/*/src/**/*.ts', { cwd: root })) {
    if (elsewhere.some((pattern) => pattern.test(file))) continue;
    const source = readFileSync(join(root, file), 'utf8');
    for (const [, name = ''] of source.matchAll(/'([a-z][a-z0-9.]+)'(?!:)/g)) names.add(name);
    for (const [, end = ''] of source.matchAll(/`\$\{\w+\}(\.[a-z]+\.[a-z.]+)`/g))
      templates.push(new RegExp(`^\\w+${end}$`));
  }
  return (name) => names.has(name) || templates.some((template) => template.test(name));
}

test('a key is read by the code, or the list of unread keys says why not', () => {
  const isRead = readKeys();
  const { topic, group, broker, clientMetrics } = configDefinitions;
  const read = new Set([...topic.keys(), ...group.keys(), ...broker.keys(), ...clientMetrics.keys()].filter(isRead));
  // A broker key is also read as the default of a topic's or group's, or as a bound of what a group may set.
  for (const { name, synonyms } of [...topic.values(), ...group.values()]) {
    if (!read.has(name)) continue;
    for (const synonym of synonyms) read.add(synonym.name);
    for (const side of ['min', 'max']) read.add(`group.${name.replace('.', `.${side}.`)}`);
  }
  const wrong = Object.values(configDefinitions).flatMap((table) =>
    [...table.keys()].flatMap((name) => {
      const why = unreadKey(name)?.why;
      if (read.has(name) !== (why === undefined))
        return [`${name}: ${why === undefined ? 'nothing reads it' : `is read, but listed: ${why}`}`];
      return [];
    }),
  );
  expect(wrong).toEqual([]);
});
