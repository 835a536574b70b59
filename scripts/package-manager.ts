/** Finds the package manager of another project, which may be a package of a workspace. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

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
