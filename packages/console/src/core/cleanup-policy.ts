/** Returns true if DeleteRecords rejects a topic with this `cleanup.policy`. */
export const isOnlyCompacted = (policy: string): boolean => policy.includes('compact') && !policy.includes('delete');

export const compactedTopicText =
  'A topic with cleanup.policy=compact cannot be emptied, because it must keep the latest record of each key. ' +
  'Produce a tombstone for each key, or first set cleanup.policy to compact,delete.';
