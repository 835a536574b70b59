/** How programs for kafkajs log in: by its own mechanisms, or by a plugin's `authenticationProvider` (Amazon MSK). */
import type { SaslOptions } from '@tidelog/client';
import type { Logger } from './logger.ts';

export interface OauthbearerProviderResponse {
  value: string;
}

interface Credentials {
  username: string;
  password: string;
}

interface MechanismOptions {
  plain: Credentials;
  'scram-sha-256': Credentials;
  'scram-sha-512': Credentials;
  aws: { authorizationIdentity: string; accessKeyId: string; secretAccessKey: string; sessionToken?: string };
  oauthbearer: { oauthBearerProvider: () => Promise<OauthbearerProviderResponse> };
}

export type SASLMechanism = keyof MechanismOptions;
export type SASLOptions = { [Name in SASLMechanism]: { mechanism: Name } & MechanismOptions[Name] }[SASLMechanism];

export interface SaslAuthenticateArgs<Result> {
  /** Bytes with their length in front, as an int32. */
  request: { encode: () => Buffer | Promise<Buffer> };
  response?: { decode: (rawResponse: Buffer) => Buffer | Promise<Buffer>; parse: (data: Buffer) => Result };
}

export interface Authenticator {
  authenticate: () => Promise<void>;
}

export interface AuthenticationProviderArgs {
  host: string;
  port: number;
  logger: Logger;
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | void>;
}

export interface Mechanism {
  mechanism: string;
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator;
}

export function loginOf(sasl: SASLOptions | Mechanism, logger: Logger): SaslOptions {
  if ('authenticationProvider' in sasl) return pluginLogin(sasl, logger);
  const { mechanism } = sasl;
  switch (mechanism) {
    case 'oauthbearer':
      return { mechanism: 'OAUTHBEARER', token: sasl.oauthBearerProvider };
    case 'aws': {
      const { authorizationIdentity, accessKeyId, secretAccessKey, sessionToken = '' } = sasl;
      const message = Buffer.from([authorizationIdentity, accessKeyId, secretAccessKey, sessionToken].join('\0'));
      return {
        mechanism: 'AWS',
        *authenticate() {
          yield message;
        },
      };
    }
    default: {
      const { username, password } = sasl;
      return { mechanism: mechanism.toUpperCase() as 'PLAIN', username, password };
    }
  }
}

interface Question {
  readonly bytes: Buffer;
  readonly answered: (bytes: Buffer) => void;
}

/** The plugin asks when it likes, and the client wants to be given what to ask: one waits for the other. */
function pluginLogin({ mechanism, authenticationProvider }: Mechanism, logger: Logger): SaslOptions {
  return {
    mechanism: mechanism.toUpperCase(),
    async *authenticate({ host, port }) {
      let asked = Promise.withResolvers<Question | undefined>();
      const saslAuthenticate = async <Result>({
        request,
        response,
      }: SaslAuthenticateArgs<Result>): Promise<Result | void> => {
        const bytes = (await request.encode()).subarray(4);
        const answer = await new Promise<Buffer>((answered) => asked.resolve({ bytes, answered }));
        if (response === undefined) return;
        const length = Buffer.alloc(4);
        length.writeInt32BE(answer.length);
        return response.parse(await response.decode(Buffer.concat([length, answer])));
      };
      const args = { host, port, logger: logger.namespace(`SaslAuthenticator-${mechanism}`), saslAuthenticate };
      authenticationProvider(args)
        .authenticate()
        .then(
          () => asked.resolve(undefined),
          (error: unknown) => asked.reject(error),
        );
      for (let next = await asked.promise; next !== undefined; next = await asked.promise) {
        asked = Promise.withResolvers();
        next.answered(yield next.bytes);
      }
    },
  };
}
