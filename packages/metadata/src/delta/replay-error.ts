/** A record is inconsistent with the state it is replayed on, for example a change to an unknown partition. */
export class ReplayError extends Error {
  override readonly name = 'ReplayError';
}
