/** Parses every `tidelog` command in the pages, messages, help texts, console, examples and deployment files. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { translateKafkaTool } from './kafka-tools.ts';
import { createProgram } from './program.ts';
import { reorderCommonOptions } from './support/argument-order.ts';
import { findUsageError } from './testing/usage.ts';

const root = join(import.meta.dirname, '../../..');
const patterns = [
  '*.{md,yml}',
  '{docs,site}/**/*.md',
  '{deploy,examples,scripts,.github}/**',
  '{packages/*,playground}/{README.md,src/**/*.{ts,tsx}}',
  '{bench,test}/README.md',
];
const program = await createProgram();

/** These precede a `tidelog` that names a user, a service, an image, a Helm release or an npm package. */
const otherUses = [
  /\b(?:helm|systemctl|journalctl|useradd|install|docker tag)\b[^`"';&|]*$/,
  /\bkubectl (?!.* -- )/,
  /(?:-u|--name|--filter|the) $/,
];

/** Rewrites an array, such as `[tidelog, 'topics', 'list']`, as a line. */
function flattenArrays(text: string): string {
  return text
    .replaceAll(/\[tidelog\]\s+args: \[/g, '[tidelog, ')
    .replaceAll(/(?<=[[,]\s*)(['"]?)tidelog\1,\s([^[\]()]*)\]/g, (_, _quote, items: string) => lineOf(items.split(',')))
    .replaceAll(/- tidelog((?:\n +- .*)+)/g, (_, items: string) => lineOf(items.split(/\n +- /)));
}

function lineOf(items: readonly string[]): string {
  const words = items.map((item) => item.trim().replaceAll(/['"]/g, ''));
  return `\ntidelog ${words.join(' ').trim()}\n`;
}

/** Returns the arguments of each command in a text. */
function commandsIn(text: string): string[][] {
  const lines = flattenArrays(text)
    // Join continued shell lines and concatenated strings.
    .replaceAll(/\\\n|['"`] \+\n\s*['"`]/g, '')
    .replaceAll(/\$\{[^{}]*\}|\{\{.*?\}\}|(?<!<)<[\w:.-]+>/g, 'VALUE')
    .split('\n');
  return lines.flatMap((line) =>
    [...line.matchAll(/(?<=^|[\s`'"(>]|bin\/)tidelog(?: --)? (?=[a-z-])/g)]
      .filter(({ index }) => !otherUses.some((use) => use.test(line.slice(0, index))))
      .map((match) => argumentsOf(line.slice(match.index + match[0].length))),
  );
}

/** A command ends at a closing quote, a shell operator, a comment or a column of explanations. */
function argumentsOf(text: string): string[] {
  const unquoted = text.replaceAll(/(?<=[ =])(?:'[^']*'|"[^"]*"|\$\([^)]*\))/g, 'VALUE');
  const [command = ''] = unquoted.split(/[`'"|;&#<>)\\]|[.,:](?![\w/])|(?<=\S) {2,}(?![ -])/);
  return command.trim().split(/ +/);
}

function errorsIn(text: string): string[] {
  return commandsIn(text).flatMap(
    (args) => findUsageError(program, reorderCommonOptions(translateKafkaTool(args))) ?? [],
  );
}

function helpOf(command: Command): string {
  let help = '';
  command.configureOutput({ writeOut: (part) => void (help += part), getOutHelpWidth: () => Infinity });
  command.outputHelp();
  return help + command.commands.map(helpOf).join('');
}

test('every command in the repository exists, and has the given options', () => {
  const files = globSync(patterns, { cwd: root, exclude: ['**/node_modules', '**/dist', '**/*.test.ts'] });
  expect(files).toContain(join('deploy', 'Dockerfile'));
  const errors = files
    .filter((file) => statSync(join(root, file)).isFile())
    .flatMap((file) => errorsIn(readFileSync(join(root, file), 'utf8')).map((error) => `${file}: ${error}`));
  expect(errors).toEqual([]);
});

test('every command in a help text exists, and has the given options', () => {
  expect(errorsIn(helpOf(program))).toEqual([]);
});

test.each([
  'Run `tidelog wrong`.',
  'npx tidelog security acls wrong',
  'kubectl exec tidelog-0 -- tidelog --profile prod topics wrong',
  'sudo -u tidelog tidelog wrong',
  'ExecStart=/usr/local/bin/tidelog wrong',
  'tidelog produce orders "a, b" \\\n  --wrong',
  'tidelog mirror --wrong',
  `'run "tidelog ' +\n  'wrong"'`,
  '<Command text={`tidelog topics delete ${name} --wrong`} />',
  'command: [env, A=b, tidelog, backup, wrong]',
  'command: [tidelog]\n  args: [wrong]',
  'command:\n  - tidelog\n  - backup\n  - wrong',
  'test: ["CMD", "tidelog", "wrong"]',
  "spawn(node, [tidelog, 'security', 'wrong'])",
])('the mistake in %j is found', (text) => {
  expect(errorsIn(text)).toEqual([expect.stringContaining('wrong')]);
});
