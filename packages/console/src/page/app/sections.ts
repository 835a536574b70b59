/** The console's sections in navigation order, with their keyboard shortcuts. */
export const sections = [
  { path: '', title: 'Overview', key: 'o' },
  { path: 'topics', title: 'Topics', key: 't' },
  { path: 'groups', title: 'Groups', key: 'g' },
  { path: 'queues', title: 'Queues', key: 'q' },
  { path: 'schemas', title: 'Schemas', key: 'c' },
  { path: 'transactions', title: 'Transactions', key: 'x' },
  { path: 'brokers', title: 'Brokers', key: 'b' },
  { path: 'security', title: 'Security', key: 's' },
  { path: 'events', title: 'Events', key: 'e' },
] as const;

/** The tabs that the search dialog finds in addition to the sections. */
export const subsections = [
  { path: 'queues', title: 'Share groups' },
  { path: 'brokers/reassignments', title: 'Reassignments' },
  { path: 'security', title: 'ACLs' },
  { path: 'security/users', title: 'Users' },
  { path: 'security/quotas', title: 'Quotas' },
] as const;

export function partsOf(path: string): readonly string[] {
  return path === '' ? [] : path.split('/');
}
