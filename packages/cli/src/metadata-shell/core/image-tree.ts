/**
 * Presents a metadata image as a file tree: objects and maps are directories, and other values are files. Binary values
 * (secrets and salts) and sensitive configuration values are redacted.
 */
import { ConfigResourceType, isSecretKey } from '@tidelog/config';
import { resourceOfKey, type MetadataImage } from '@tidelog/metadata';

export interface TreeNode {
  /** The path segments, starting at the root. */
  readonly path: readonly string[];
  readonly value: unknown;
}

const hidden = '[hidden]';

export function rootOf(image: MetadataImage): TreeNode {
  const configs = Array.from(image.configs.byResource, ([key, texts]) => {
    const { resourceType, resourceName } = resourceOfKey(key);
    const [type] = Object.entries(ConfigResourceType).find(([, code]) => code === resourceType) ?? [resourceType];
    const shown = Array.from(texts, ([name, text]) => [name, isSecretKey(resourceType, name) ? hidden : text] as const);
    return [`${type}:${resourceName}`, new Map(shown)] as const;
  });
  return { path: [], value: { ...image, configs: new Map(configs) } };
}

/** Returns a directory's entries by name, or undefined for a file. */
export function childrenOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return undefined;
  if (Array.isArray(value)) {
    const isList = value.every((item) => typeof item !== 'object');
    return isList ? undefined : new Map(value.map((item, i) => [String(i), item]));
  }
  const entries = isMap(value) ? Array.from(value.entries(), ([key, item]) => [String(key), item] as const) : undefined;
  return new Map(entries ?? Object.entries(value));
}

function isMap(value: object): value is ReadonlyMap<unknown, unknown> {
  return 'entries' in value && typeof value.entries === 'function';
}

/** Resolves an absolute path, or a path relative to `from`. Throws if it does not exist. */
export function nodeAt(root: TreeNode, from: TreeNode, path: string): TreeNode {
  let at = path.startsWith('/') ? root : from;
  for (const name of path.split('/')) {
    if (name === '' || name === '.') continue;
    const next = name === '..' ? at.path.slice(0, -1) : [...at.path, name];
    at = { path: next, value: valueAt(root.value, next) };
  }
  return at;
}

function valueAt(root: unknown, path: readonly string[]): unknown {
  return path.reduce((value, name) => {
    const parts = childrenOf(value);
    if (parts?.has(name) !== true) throw new Error(`no such file or directory: /${path.join('/')}`);
    return parts.get(name);
  }, root);
}

/** Converts a value to JSON-serializable data for `cat`. */
export function plain(value: unknown): unknown {
  const parts = childrenOf(value);
  if (parts === undefined) return Buffer.isBuffer(value) ? hidden : value;
  if (Array.isArray(value)) return value.map(plain);
  return Object.fromEntries(Array.from(parts, ([name, part]) => [name, plain(part)]));
}

/** Yields the path of every descendant whose name contains `text`. */
export function* find({ path, value }: TreeNode, text: string): Generator<string, void, undefined> {
  for (const [name, part] of childrenOf(value) ?? []) {
    const node = { path: [...path, name], value: part };
    if (name.includes(text)) yield `/${node.path.join('/')}`;
    yield* find(node, text);
  }
}
