/** Runs the samples of the page for Python, Java and Go with its commands. Maven and Go download their libraries. */
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { repositoryRoot, toolPath } from '@tidelog/harness';
import { expect, inject, test } from 'vitest';
import { codeBlocks, runShell } from '../support/documented-commands.ts';
import { requireTools } from '../support/requirements.ts';

const page = 'docs/start/other-languages.md';
const timeout = 900_000;
/** A user's PATH lacks the workspace's programs, which npm adds for its scripts. */
const userPath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((directory) => !directory.includes('node_modules'))
  .join(delimiter);

/** Saves the page's files, runs a section's application on the shared cluster, and returns the output of its tests. */
async function followSection(heading: string, variables: Readonly<Record<string, string>>): Promise<string> {
  using project = mkdtempDisposableSync(join(tmpdir(), 'tidelog-sample-'));
  const files = readFileSync(join(repositoryRoot, page), 'utf8').matchAll(/ as `(\S+)`:\n\n```\w+\n(.*?)^```/gms);
  for (const [, name = '', code = ''] of files) {
    const path = join(project.path, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, code);
  }
  const [runApplication, runTests = ''] = codeBlocks(page, heading);
  const options = {
    cwd: project.path,
    placeholders: { '/path/to/tidelog': `'${repositoryRoot}'` },
    timeoutMs: timeout,
  };
  const environment = { PATH: userPath, ...variables };
  const servers = { KAFKA_BOOTSTRAP_SERVERS: inject('bootstrap'), SPRING_KAFKA_BOOTSTRAP_SERVERS: inject('bootstrap') };
  const output = await runShell(runApplication, { ...options, environment: { ...environment, ...servers } });
  expect(output).toContain('received pizza');
  return await runShell(runTests, { ...options, environment });
}

test('the Python sample and its test run', { ...requireTools('librdkafka', 'pytest'), timeout }, async () => {
  const environment = {
    PYTHONPATH: [toolPath('librdkafka'), toolPath('pytest')].join(delimiter),
    PATH: [join(toolPath('pytest'), 'bin'), userPath].join(delimiter),
  };
  expect(await followSection('Python', environment)).toContain('1 passed');
});

test('the Spring Boot sample and its test run', { ...requireTools('maven'), timeout }, async () => {
  const startQuickly = { JAVA_TOOL_OPTIONS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1' };
  expect(await followSection('Java and Spring Boot', startQuickly)).toContain('Tests run: 1, Failures: 0');
});

test('the Go sample and its test run', { ...requireTools('go'), timeout }, async () => {
  const buildQuickly = { CGO_ENABLED: '0', GOFLAGS: "-vet=off '-gcflags=all=-N -l -dwarf=false'" };
  expect(await followSection('Go (Golang)', buildQuickly)).toMatch(/^ok\s+orders/m);
});
