/** Checks the project that `install-packages` installs into, which may be a package of a workspace. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { spawnSync } from 'cross-spawn';
import { detect } from 'package-manager-detector';

export type PackageManager = 'npm' | 'pnpm' | 'yarn';

/** Ignores a lock file outside the project's workspace, such as a stray one in the home directory. */
export async function packageManagerOf(project: string): Promise<PackageManager> {
  const { name } = (await detect({ cwd: project, stopDir: workspaceRootOf(project) ?? project })) ?? {};
  return name === 'pnpm' || name === 'yarn' ? name : 'npm';
}

/** Returns an error message if the project's package manager is not installed. */
export async function checkPackageManager(project: string, env = process.env): Promise<string | undefined> {
  const manager = await packageManagerOf(project);
  const { error } = spawnSync(manager, ['--version'], { cwd: project, env });
  if ((error as NodeJS.ErrnoException | null)?.code !== 'ENOENT') return undefined;
  const fix =
    manager === 'npm' ? 'Install it with Node.js' : `Run "corepack enable" or "npm install --global ${manager}"`;
  return `Cannot install into ${project}: it uses ${manager}, which is not on the PATH. ${fix}, and then retry.`;
}

/** Returns a warning if git ignores a tarball, whose path is relative to the project. */
export function checkTarball(project: string, tarball: string): string | undefined {
  // The status is not 0 without git, outside a repository, or for a file that is already tracked.
  if (spawnSync('git', ['check-ignore', '--quiet', tarball], { cwd: project }).status !== 0) return undefined;
  const problem = `git ignores ${tarball}, so the install will fail in other clones and in CI`;
  return `Warning: ${problem}. Run "git add --force ${tarball}".`;
}

export function workspaceRootOf(directory: string): string | undefined {
  const manifest = join(directory, 'package.json');
  const hasWorkspaces = existsSync(manifest) && /"workspaces"\s*:/.test(readFileSync(manifest, 'utf8'));
  if (hasWorkspaces || existsSync(join(directory, 'pnpm-workspace.yaml'))) return directory;
  return dirname(directory) === directory ? undefined : workspaceRootOf(dirname(directory));
}
