/** The console's sections in navigation order, with their keyboard shortcuts. */
export const sections = [
  { path: '', title: 'Overview', key: 'o' },
  { path: 'topics', title: 'Topics', key: 't' },
  { path: 'groups', title: 'Groups', key: 'g' },
  { path: 'brokers', title: 'Brokers', key: 'b' },
  { path: 'events', title: 'Events', key: 'e' },
] as const;

export function partsOf(path: string): readonly string[] {
  return path === '' ? [] : [path];
}
