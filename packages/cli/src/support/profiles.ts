/**
 * Stores named connection profiles. A profile is a client properties file, the format of `--command-config`, so Kafka's
 * tools can use it too.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readTextFile } from '@tidelog/base/text-file';

const suffix = '.properties';

function directory(): string {
  return join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'tidelog', 'profiles');
}

const currentFile = (): string => join(directory(), 'current');

function pathOf(name: string): string {
  if (/^\w[\w.-]*$/.test(name)) return join(directory(), `${name}${suffix}`);
  throw new Error(`invalid profile name "${name}": expected letters, digits, "_", "-" and "."`);
}

/** Returns the path of a profile. Throws if the profile does not exist. */
export function profileFile(name: string): string {
  if (existsSync(pathOf(name))) return pathOf(name);
  throw new Error(`profile ${name} does not exist; run "tidelog profile list" to see all profiles`);
}

export function profileNames(): string[] {
  const files = existsSync(directory()) ? readdirSync(directory()) : [];
  return files.flatMap((file) => (file.endsWith(suffix) ? [file.slice(0, -suffix.length)] : [])).toSorted();
}

export function currentProfile(): string | undefined {
  return existsSync(currentFile()) ? readTextFile(currentFile()).trim() : undefined;
}

export function setCurrentProfile(name: string | undefined): void {
  if (name === undefined) return rmSync(currentFile(), { force: true });
  profileFile(name);
  writeFileSync(currentFile(), `${name}\n`);
}

/** Writes a profile that only its owner can read, because it may contain a password. */
export function writeProfile(name: string, text: string): void {
  const path = pathOf(name);
  mkdirSync(directory(), { recursive: true, mode: 0o700 });
  writeFileSync(path, text, { mode: 0o600 });
}

export function deleteProfile(name: string): void {
  rmSync(profileFile(name));
  if (currentProfile() === name) setCurrentProfile(undefined);
}
