/**
 * A metadata image as a tree to walk through: what has parts is a directory, and a part that has none is a file. Bytes
 * are secrets or their salts, and are not shown; nor are the passwords and keys among the settings.
 */
import { ConfigResourceType, isSecretKey } from '@tidelog/config';
import { resourceOfKey, type MetadataImage } from '@tidelog/metadata';

export interface Place {
  /** From the root down. */
  readonly path: readonly string[];
  readonly value: unknown;
}

const hidden = '[hidden]';

export function rootOf(image: MetadataImage): Place {
  const configs = Array.from(image.configs.byResource, ([key, texts]) => {
    const { resourceType, resourceName } = resourceOfKey(key);
    const [type] = Object.entries(ConfigResourceType).find(([, code]) => code === resourceType) ?? [resourceType];
    const shown = Array.from(texts, ([name, text]) => [name, isSecretKey(resourceType, name) ? hidden : text] as const);
    return [`${type}:${resourceName}`, new Map(shown)] as const;
  });
  return { path: [], value: { ...image, configs: new Map(configs) } };
}

/** The parts of a directory by name; undefined for a file. */
export function partsOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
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

/** `path` as in a shell: from the root with a slash before it, else from here. Throws when there is no such place. */
export function placeAt(root: Place, from: Place, path: string): Place {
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
    const parts = partsOf(value);
    if (parts?.has(name) !== true) throw new Error(`there is no /${path.join('/')}`);
    return parts.get(name);
  }, root);
}

/** What `cat` shows: plain data for JSON. */
export function plain(value: unknown): unknown {
  const parts = partsOf(value);
  if (parts === undefined) return Buffer.isBuffer(value) ? hidden : value;
  if (Array.isArray(value)) return value.map(plain);
  return Object.fromEntries(Array.from(parts, ([name, part]) => [name, plain(part)]));
}

/** Every place below this one whose name has the text in it, as paths. */
export function* find({ path, value }: Place, text: string): Generator<string, void, undefined> {
  for (const [name, part] of partsOf(value) ?? []) {
    const place = { path: [...path, name], value: part };
    if (name.includes(text)) yield `/${place.path.join('/')}`;
    yield* find(place, text);
  }
}
