/** Creates the error with which a node stops if its own copy of the metadata is unusable. */
export function corruptMetadataError(metadataDir: string, problem: string): Error {
  return new Error(
    `${problem}. If the other controllers have a leader, move ${metadataDir} out of its log directory and start this ` +
      'node again, which fetches a new copy. Keep the files, which may be the only copy ' +
      '(docs/operate/disaster-recovery.md#corrupt-metadata)',
  );
}
