/** The client at the other end of an inbound connection. These properties are shared by all of its requests. */
export interface Peer {
  /** Unique within the process and increasing: a later connection has a higher ID. */
  readonly connectionId: number;
  readonly listenerName: string;
  readonly remoteAddress: string;
  readonly principal: string;
  /** True if the client authenticated with a delegation token. Such a client cannot obtain further tokens. */
  readonly isByToken?: boolean;
  readonly isPrivileged: boolean;
}
