/** Hash-based routing. The URL fragment holds a view's entire state, so that views can be shared as links. */
import { useEffect, useState } from 'preact/hooks';

export interface Route {
  /** The path segments, such as `['topics', 'orders']`. */
  readonly parts: readonly string[];
  readonly query: URLSearchParams;
}

export type QueryChange = Readonly<Record<string, string | undefined>>;

export function linkTo(parts: readonly string[], query: QueryChange = {}): string {
  const given = Object.entries(query).filter(
    (pair): pair is [string, string] => pair[1] !== undefined && pair[1] !== '',
  );
  const text = new URLSearchParams(given).toString();
  return `#/${parts.map(encodeURIComponent).join('/')}${text === '' ? '' : `?${text}`}`;
}

export function goTo(parts: readonly string[], query?: QueryChange): void {
  location.hash = linkTo(parts, query);
}

export function useRoute(): Route {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const onChange = (): void => setHash(location.hash);
    window.addEventListener('hashchange', onChange);
    return () => window.removeEventListener('hashchange', onChange);
  }, []);
  const [path = '', query = ''] = hash.replace(/^#\/?/, '').split('?');
  const parts = path.split('/').filter((part) => part !== '');
  return { parts: parts.map(decodedPart), query: new URLSearchParams(query) };
}

/** A percent sign that starts no escape, as in a typed URL, stands for itself. */
function decodedPart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** Updates the query of the current view without adding a browser history entry. */
export function replaceQuery(route: Route, change: QueryChange): void {
  location.replace(linkTo(route.parts, { ...Object.fromEntries(route.query), ...change }));
  // The browser's own event comes too late for a click that has just applied a filter.
  window.dispatchEvent(new Event('hashchange'));
}
