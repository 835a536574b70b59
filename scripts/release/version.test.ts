import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { tidelogVersion } from '@tidelog/base';
import { expect, test } from 'vitest';
import { published } from './published.ts';
import { nativeLibraries, oldestNode } from '../bundle.ts';
import { glob } from '../portable.ts';

const root = resolve(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('the published packages except the kafkajs drop-in have the version that the code reports', () => {
  for (const { directory } of published.filter(({ name }) => name !== '@tidelog/kafkajs')) {
    expect(JSON.parse(read(`${directory}/package.json`))).toMatchObject({ version: tidelogVersion });
  }
});

test('the root package, which a git URL installs, has the version and the native libraries of the command', () => {
  const { dependencies } = JSON.parse(read('packages/cli/package.json')) as { dependencies: Record<string, string> };
  const optionalDependencies = Object.fromEntries(nativeLibraries.map((name) => [name, dependencies[name]]));
  expect(JSON.parse(read('package.json'))).toMatchObject({ version: tidelogVersion, optionalDependencies });
});

test('the command requires the same version of Node.js as the workspace', () => {
  expect(read('packages/cli/bin/tidelog.mjs')).toContain(`const oldestNode = '${oldestNode.command}';`);
});

test('the Helm chart has the version that the code reports', () => {
  expect(read('deploy/helm/tidelog/Chart.yaml')).toContain(
    `\nversion: ${tidelogVersion}\nappVersion: ${tidelogVersion}\n`,
  );
});

test('the changelog has a section for the version that the code reports', () => {
  expect(read('CHANGELOG.md')).toContain(`\n## ${tidelogVersion} (`);
});

test('no changeset describes a change to a version that has not been released', () => {
  const isUnreleased = read('CHANGELOG.md').includes(`\n## ${tidelogVersion} (unreleased)`);
  const changesets = glob('.changeset/*.md', { cwd: root }).filter((path) => !path.endsWith('README.md'));
  expect(isUnreleased ? changesets : []).toEqual([]);
});

test('no source file repeats the version', () => {
  const sources = glob('packages/*/src/**/*.{ts,tsx}', { cwd: root });
  expect(sources.filter((path) => read(path).includes(`'${tidelogVersion}'`))).toEqual([]);
});
