/** An installed checkout of an older version, for upgrade tests. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';

export class Checkout implements Disposable {
  readonly path: string;
  readonly #isTemporary: boolean;

  /** `from` is the directory of an installed checkout, or a commit for which a temporary git worktree is created. */
  constructor(from: string) {
    this.#isTemporary = !existsSync(join(from, 'package.json'));
    this.path = this.#isTemporary ? join(mkdtempSync(join(tmpdir(), 'tidelog-upgrade-')), 'tidelog') : resolve(from);
    if (!this.#isTemporary) return;
    execFileSync('git', ['-C', repositoryRoot, 'worktree', 'add', '--quiet', '--detach', this.path, from]);
    execFileSync(process.execPath, ['scripts/run.mjs', 'tidelog', '--version'], { cwd: this.path });
  }

  [Symbol.dispose](): void {
    if (!this.#isTemporary) return;
    execFileSync('git', ['-C', repositoryRoot, 'worktree', 'remove', '--force', this.path]);
    rmSync(join(this.path, '..'), { recursive: true, force: true });
  }
}
