/**
 * Runs the packages' smoke test on the Windows build of Node.js under Wine. That covers paths, processes and sockets,
 * but not NTFS, virus scanners or Ctrl-C in a console.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolPath } from '@tidelog/harness';
import { expect, onTestFinished, test } from 'vitest';
import { packAll } from '../../../../scripts/release/pack.ts';
import { install, root } from '../support/installed-packages.ts';
import { requireTools } from '../support/requirements.ts';

test('the packages work on the Windows build of Node.js', requireTools('wine', 'windows-node'), async () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-wine-'));
  const cwd = join(directory, 'my project');
  const env = {
    ...process.env,
    WINEPREFIX: join(directory, 'prefix'),
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree,mshtml=',
    NODE_OPTIONS: '--require ./wine.cjs',
  };
  onTestFinished(() => {
    spawnSync('wineserver', ['--kill'], { env });
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  install(cwd, [...(await packAll(join(directory, 'release'))).values()]);
  cpSync(join(root, 'scripts/release/smoke-test.mjs'), join(cwd, 'smoke-test.mjs'));
  // On Wine 8, connect() fails after setKeepAlive().
  writeFileSync(join(cwd, 'wine.cjs'), "require('net').Socket.prototype.setKeepAlive = function () { return this; };");
  spawnSync('wine', ['winecfg', '-v', 'win10'], { env, stdio: 'ignore' });

  const report = join(directory, 'report.txt');
  const output = openSync(report, 'w');
  const args = [toolPath('windows-node'), '--test-reporter=tap', 'smoke-test.mjs'];
  spawnSync('wine', args, { cwd, env, stdio: ['ignore', output, output], timeout: 600_000 });
  expect(readFileSync(report, 'utf8')).toContain('# pass 7');
});
