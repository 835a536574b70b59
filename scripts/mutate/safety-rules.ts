/**
 * The files in which a mistake could lose, repeat, misroute or expose a record, a job or an offset. `npm run mutate`
 * without a path mutates them, one group at a time. Add a file here when you add such a rule.
 */
export interface SafetyGroup {
  /** The folder to which the other paths are relative. */
  readonly folder: string;
  /** Files, folders or globs. */
  readonly sources: readonly string[];
  /** The unit tests of the same package that guard the sources. By default, those in the sources' folders. */
  readonly tests?: readonly string[];
}

/** The groups by name. `npm run mutate -- <name>` runs one of them. */
export const safetyGroups: Readonly<Record<string, SafetyGroup>> = {
  // Storage and consensus
  'log-producers': { folder: 'packages/log/src/core', sources: ['producers'] },

  // Replication and coordination
  replication: { folder: 'packages/broker/src/replication', sources: ['core'] },

  // Clients, queues, the mirror and security
  producer: { folder: 'packages/client/src/producer', sources: ['core'] },
};
