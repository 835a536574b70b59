/** An installed checkout of an older version, for upgrade tests. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '@tidelog/harness';

export class Checkout implements Disposable {
  readonly path = join(mkdtempSync(join(tmpdir(), 'tidelog-upgrade-')), 'tidelog');

  /** Creates a temporary git worktree of the commit. */
  constructor(commit: string) {
    execFileSync('git', ['-C', repositoryRoot, 'worktree', 'add', '--quiet', '--detach', this.path, commit]);
    execFileSync(process.execPath, ['scripts/run.mjs', 'tidelog', '--version'], { cwd: this.path });
  }

  [Symbol.dispose](): void {
    execFileSync('git', ['-C', repositoryRoot, 'worktree', 'remove', '--force', this.path]);
    rmSync(join(this.path, '..'), { recursive: true, force: true });
  }
}
