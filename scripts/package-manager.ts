/** Finds the package manager of another project, which may be a package of a workspace, and checks it. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { spawnSync } from 'cross-spawn';

/** The files that identify each package manager, in order of precedence. */
const markers = {
  pnpm: ['pnpm-lock.yaml', 'pnpm-workspace.yaml'],
  yarn: ['yarn.lock', '.yarnrc.yml'],
  npm: ['package-lock.json'],
} as const;

export type PackageManager = keyof typeof markers;

/** Returns the package manager of the project or else of the nearest workspace root. The default is npm. */
export function packageManagerOf(project: string): PackageManager {
  for (let directory = project; ; directory = dirname(directory)) {
    const manager = directory === project || isWorkspaceRoot(directory) ? managerIn(directory) : undefined;
    if (manager !== undefined) return manager;
    if (dirname(directory) === directory) return 'npm';
  }
}

/** Returns an error message if the project's package manager is not installed. */
export function checkPackageManager(project: string, env = process.env): string | undefined {
  const manager = packageManagerOf(project);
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

function managerIn(directory: string): PackageManager | undefined {
  const managers = Object.keys(markers) as PackageManager[];
  const declared = manifestOf(directory).packageManager?.split('@')[0];
  return (
    managers.find((manager) => manager === declared) ??
    managers.find((manager) => markers[manager].some((file) => existsSync(join(directory, file))))
  );
}

export function isWorkspaceRoot(directory: string): boolean {
  return existsSync(join(directory, 'pnpm-workspace.yaml')) || manifestOf(directory).workspaces !== undefined;
}

function manifestOf(directory: string): { readonly packageManager?: string; readonly workspaces?: unknown } {
  const path = join(directory, 'package.json');
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as object) : {};
}
