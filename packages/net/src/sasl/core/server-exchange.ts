/** What has happened to the credentials of a session since it authenticated. */
export type CredentialStatus = 'valid' | 'replaced' | 'deleted';

/** The result of evaluating one SASL token on the server, for any mechanism. */
export type ServerStep =
  /** The exchange continues: the client must respond to this challenge. */
  | { readonly kind: 'challenge'; readonly bytes: Buffer }
  | {
      readonly kind: 'authenticated';
      /** The server's final token for the client. */
      readonly bytes: Buffer;
      /** The authenticated principal in Kafka's format, for example `User:alice`. */
      readonly principal: string;
      /** True if the client used a delegation token. The principal is then the token's owner. */
      readonly isByToken?: boolean;
      /** The expiry time of the client's credentials, in milliseconds since the Unix epoch. */
      readonly expiresAt?: number;
      /** Set if the credentials can be revoked. */
      readonly status?: () => CredentialStatus;
    }
  | {
      readonly kind: 'failed';
      /**
       * The reason, for the broker log only. The client gets a generic error that does not help to guess credentials.
       */
      readonly detail: string;
      /** The user name that the client claimed, if it sent one. */
      readonly user?: string;
    };

const noBytes = Buffer.alloc(0);

export function challenge(text: string): ServerStep {
  return { kind: 'challenge', bytes: Buffer.from(text) };
}

export function authenticated(user: string, { bytes = noBytes, expiresAt }: Ending = {}): ServerStep {
  const step = { kind: 'authenticated', bytes, principal: `User:${user}` } as const;
  return expiresAt === undefined ? step : { ...step, expiresAt };
}

interface Ending {
  readonly bytes?: Buffer;
  readonly expiresAt?: number;
}

export function failed(detail: string, user?: string): ServerStep {
  return { kind: 'failed', detail, ...(user !== undefined && { user }) };
}
