/** Runs the tests that the READMEs print. The long test `packages` runs the recipes with the packed packages. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import * as client from '@tidelog/client';
import { tidelogCommand } from '@tidelog/harness';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from './free-ports.ts';
import * as kit from './public.ts';
import { readArguments, runWithCluster, type RunOptions } from './run-with-cluster.ts';

const modules = { 'node:assert/strict': assert, 'node:fs': fs, '@tidelog/client': client, '@tidelog/testing': kit };
const AsyncFunction = (async () => undefined).constructor as new (
  ...texts: string[]
) => (...values: unknown[]) => Promise<void>;

/** Returns the first JavaScript or TypeScript block after a heading, without its types. */
function codeAfter(page: string, heading: string): string {
  const markdown = fs.readFileSync(join(import.meta.dirname, page), 'utf8');
  return stripTypeScriptTypes(must(/^```[jt]s\n(.*?)^```/ms.exec(must(markdown.split(`# ${heading}\n`)[1]))?.[1]));
}

/** Runs a code block that declares one test. */
async function runTest(code: string): Promise<void> {
  let body: ((context: object) => Promise<void>) | undefined;
  const declare = (_name: string, given: typeof body): void => void (body = given);
  const script = code.replaceAll(/^import (.*?) from ('.*?');/gm, 'const $1 = modules[$2];');
  const run = new AsyncFunction('modules', 'test', 'expect', `{${script}}`);
  await run({ ...modules, 'node:test': { test: declare } }, declare, expect);
  await must(body)({ after: onTestFinished });
}

test('the recipe for TLS, SASL and ACLs passes as printed', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'tidelog-recipe-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const { program, args } = tidelogCommand('security', 'certs', 'dev', directory);
  execFileSync(program, args);
  const code = codeAfter('../../../docs/develop/test-kit-reference.md', 'TLS, SASL and ACLs');
  await runTest(code.replaceAll(/'certs\/(.*?)'/g, (_, name: string) => JSON.stringify(join(directory, name))));
});

test("the test in the project's README passes as printed", async () => {
  await runTest(codeAfter('../../../README.md', 'Run your tests on Tidelog'));
});

test('the test of a job queue passes as printed', async () => {
  await runTest(codeAfter('../README.md', 'Job queues'));
});

test('a command reaches a fixed port on localhost, where the topics of --topic exist', async () => {
  const [port] = await freePorts(1);
  const { program, args } = tidelogCommand('topics', 'describe', 'orders', '--bootstrap-server', `localhost:${port}`);
  const options = readArguments(['--port', `${port}`, '--topic', 'orders:6', '--', program, ...args]);
  expect(await runWithCluster(options as RunOptions)).toBe(0);
});
