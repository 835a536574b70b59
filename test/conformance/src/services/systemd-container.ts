/** Boots systemd in a container that has the host's /usr, a minimal /etc and its own network. Needs root. */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { runProgram } from '../support/run-program.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const path = '/usr/local/bin:/usr/sbin:/usr/bin';
const files = {
  'etc/os-release': 'ID=test',
  // Without an ID, this would be a first boot, which enables all of the host's services.
  'etc/machine-id': '1'.repeat(32),
  'etc/passwd': 'root:x:0:0::/root:/bin/bash',
  'etc/group': 'root:x:0:',
  'etc/hosts': '127.0.0.1 localhost',
  'etc/sudoers': 'root ALL=(ALL) ALL',
  'etc/pam.d/other': ['auth', 'account', 'session'].map((type) => `${type} required pam_permit.so`).join('\n'),
  'root/.npmrc': 'offline=true',
  'etc/systemd/system/.keep': '',
  'usr/.keep': '',
  'local/bin/node': '',
};

export class SystemdContainer implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), 'tidelog-systemd-'));
  readonly root = join(this.#directory, 'root');
  /** systemd rearranges the cgroup in which it starts. It gets its own, with cgroup v2 or in the hybrid layout. */
  readonly #cgroups = ['', 'unified', 'systemd']
    .filter((hierarchy) => existsSync(join('/sys/fs/cgroup', hierarchy, 'cgroup.procs')))
    .map((hierarchy) => join('/sys/fs/cgroup', hierarchy, basename(this.#directory)));
  readonly #nspawn: BackgroundProcess;

  constructor() {
    const { root } = this;
    for (const [name, text] of Object.entries(files)) this.write(name, text);
    for (const name of ['bin', 'sbin', 'lib', 'lib64']) symlinkSync(`usr/${name}`, join(root, name));
    const npm = realpathSync(execFileSync('which', ['npm'], { encoding: 'utf8' }).trim());
    symlinkSync('/npm/bin/npm-cli.js', join(root, 'local/bin/npm'));
    const script = `
      for cgroup in ${this.#cgroups.join(' ')}; do mkdir $cgroup; echo $$ > $cgroup/cgroup.procs; done
      echo $$ > ${this.#directory}/pid
      exec systemd-nspawn --boot --register=no --keep-unit --private-network --link-journal=no --directory=${root} \\
        --machine=${basename(this.#directory)} --hostname=localhost --bind-ro=/usr --bind=${root}/local:/usr/local \\
        --bind-ro=${process.execPath}:/usr/local/bin/node --bind-ro=${join(npm, '../..')}:/npm`;
    this.#nspawn = new BackgroundProcess({ program: 'sh', args: ['-ec', script] });
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.root, name)), { recursive: true });
    writeFileSync(join(this.root, name), `${text}\n`);
  }

  async booted(): Promise<void> {
    const exited = this.#nspawn.exited.then(() => this.#nspawn.output);
    const booted = this.waitFor('systemctl is-active multi-user.target');
    expect(await Promise.race([exited, booted])).toBeUndefined();
  }

  /** Runs commands in /root, and returns their standard output. Rejects at the first one that fails. */
  async run(commands: string): Promise<string> {
    const parent = readFileSync(join(this.#directory, 'pid'), 'utf8').trim();
    const init = await runProgram({ program: 'pgrep', args: ['--parent', parent, '--exact', 'systemd'] });
    const shell = ['/usr/bin/env', '-i', '-C', '/root', `PATH=${path}`, 'bash', '-exo', 'pipefail', '-c', commands];
    return runProgram({ program: 'nsenter', args: ['--all', '--target', init.trim(), ...shell] });
  }

  /** Repeats a command until it succeeds and its output matches. */
  async waitFor(command: string, output: RegExp | string = ''): Promise<void> {
    await expect.poll(() => this.run(command), { timeout: waitTimeoutMs, interval: 1500 }).toMatch(output);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#nspawn.kill('SIGTERM');
    await this.#nspawn.exited;
    for (const cgroup of this.#cgroups) await runProgram({ program: 'find', args: [cgroup, '-type', 'd', '-delete'] });
    rmSync(this.#directory, { recursive: true });
  }
}
