/** The identity of the client at the other end of an inbound connection. */

/** What is the same for all requests of a connection. */
export interface Peer {
  /** Unique for the life of the process; a later connection has a higher one. */
  readonly connectionId: number;
  readonly listenerName: string;
  readonly remoteAddress: string;
  readonly principal: string;
  /** The client has logged in with a delegation token, for which nobody gets further ones. */
  readonly isByToken?: boolean;
  readonly isPrivileged: boolean;
}
