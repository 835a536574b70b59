/**
 * The directory tree of the in-memory disk, with file contents as leaves. Each directory has a visible and a durable
 * set of entries. A change updates the visible entries immediately, and is recorded as a `NameChange` so that a later
 * sync can apply it to the durable entries.
 */
import { sep } from 'node:path';
import { DiskError } from '../world/world.ts';
import type { MemoryFileContent } from './memory-file-content.ts';

export type MemoryNode = MemoryFileContent | MemoryDirectory;

export class MemoryDirectory {
  children = new Map<string, MemoryNode>();
  /** The entries that survive a power failure. */
  readonly durableChildren = new Map<string, MemoryNode>();
}

export interface DirectoryEntry {
  readonly directory: MemoryDirectory;
  readonly name: string;
}

/** An atomic change of directory entries. A rename both removes and adds an entry. */
export interface NameChange {
  readonly removes?: DirectoryEntry;
  readonly adds?: DirectoryEntry & { readonly node: MemoryNode };
}

export function lookUp(root: MemoryDirectory, path: string): MemoryNode | undefined {
  let node: MemoryNode | undefined = root;
  for (const part of partsOf(path)) {
    if (!(node instanceof MemoryDirectory)) return undefined;
    node = node.children.get(part);
  }
  return node;
}

/** Returns the parent directory and name of a path. Throws ENOENT if the parent directory does not exist. */
export function entryOf(root: MemoryDirectory, path: string): DirectoryEntry {
  const nameAt = withSlashes(path).lastIndexOf('/') + 1;
  const directory = lookUp(root, path.slice(0, nameAt));
  if (!(directory instanceof MemoryDirectory)) throw new DiskError('ENOENT', path);
  return { directory, name: path.slice(nameAt) };
}

export function applyChange({ removes, adds }: NameChange, to: 'children' | 'durableChildren'): void {
  removes?.directory[to].delete(removes.name);
  adds?.directory[to].set(adds.name, adds.node);
}

/** Returns the directory that must be synced to make the change durable. For a rename, this is the target directory. */
export function directoryOf({ removes, adds }: NameChange): MemoryDirectory | undefined {
  return (adds ?? removes)?.directory;
}

/** Discards the entries that are not durable, as a power failure does. */
export function revertToDurable(directory: MemoryDirectory): void {
  directory.children = new Map(directory.durableChildren);
  for (const node of directory.children.values()) if (node instanceof MemoryDirectory) revertToDurable(node);
}

export function* filesOf(root: MemoryDirectory): Generator<MemoryFileContent> {
  for (const node of root.children.values()) {
    if (node instanceof MemoryDirectory) yield* filesOf(node);
    else yield node;
  }
}

export function partsOf(path: string): string[] {
  return withSlashes(path)
    .split('/')
    .filter((part) => part !== '' && part !== '.');
}

function withSlashes(path: string): string {
  return sep === '/' ? path : path.replaceAll(sep, '/');
}
