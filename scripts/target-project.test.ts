import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageManagerOf } from './target-project.ts';

const workspace = { 'package.json': '{ "workspaces": ["packages/*"] }' };

test.for([
  ['a pnpm workspace', { 'pnpm-workspace.yaml': '', 'pnpm-lock.yaml': '' }, 'pnpm'],
  ['a pnpm workspace without a lock file', { 'pnpm-workspace.yaml': '' }, 'pnpm'],
  ['a Yarn workspace', { ...workspace, 'yarn.lock': '' }, 'yarn'],
  ['an npm workspace', { ...workspace, 'package-lock.json': '' }, 'npm'],
  [
    'a workspace that declares Yarn',
    { 'package.json': '{ "workspaces": [], "packageManager": "yarn@4.9.0" }' },
    'yarn',
  ],
  ['a directory with an unrelated lock file', { 'yarn.lock': '' }, 'npm'],
  ['a workspace, with its own lock file,', { 'pnpm-workspace.yaml': '', 'packages/billing/yarn.lock': '' }, 'yarn'],
] as const)('a project in %s uses the right package manager', async ([, files, manager]) => {
  const root = mkdtempSync(join(tmpdir(), 'tidelog-workspace-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const project = join(root, 'packages/billing');
  mkdirSync(project, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
  expect(await packageManagerOf(project)).toBe(manager);
});
