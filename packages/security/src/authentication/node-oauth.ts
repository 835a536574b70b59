/** A node's use of its identity providers: the keys for its OAUTHBEARER listeners, and its own tokens. */
import { errorMessage, getOrCreate, silentLogger, type Logger, type Millis, type World } from '@tidelog/base';
import { maxTextFileBytes } from '@tidelog/base/text-file';
import type { ConfigReader } from '@tidelog/config';
import type { Token } from '../sasl/client-mechanisms.ts';
import type { CheckToken } from '../sasl/server-mechanisms.ts';
import { createTokenValidator, readKeys } from './bearer-tokens.ts';
import type { ConfiguredUsers } from './configured-users.ts';
import { IdentityProvider } from './identity-provider.ts';
import { tokenSourceOf } from './oauth-client.ts';
import type { SaslSettings } from './sasl-settings.ts';

export interface NodeSaslOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly reader: ConfigReader;
  readonly settings: SaslSettings;
}

/** A failed request that has left the node without a valid token, or a listener without keys. */
export interface ProviderFailure {
  readonly message: string;
  /** True if nodes authenticate to each other with this provider. */
  readonly isBetweenNodes: boolean;
}

const mechanism = 'OAUTHBEARER';
/** Only an authentication repeats a request, so an older failure says nothing about the provider's state. */
const failureLifetimeMs: Millis = 60_000;

export class NodeOAuth {
  readonly #options: NodeSaslOptions;
  readonly #users: ConfiguredUsers;
  readonly #providers = new Map<string, IdentityProvider>();
  readonly #tokenSources = new Map<string, () => Promise<Token>>();
  readonly #failures = new Map<string, { readonly failure: ProviderFailure; readonly at: Millis }>();

  constructor(options: NodeSaslOptions, users: ConfiguredUsers) {
    this.#options = options;
    this.#users = users;
  }

  get failures(): ProviderFailure[] {
    const since = this.#options.world.clock.monotonic() - failureLifetimeMs;
    return [...this.#failures.values()].filter(({ at }) => at > since).map(({ failure }) => failure);
  }

  provider(listener: string): IdentityProvider {
    return getOrCreate(this.#providers, listener, () => {
      const jaasOptions = this.#users.jaasOf(listener, mechanism)?.options ?? new Map<string, string>();
      return new IdentityProvider(jaasOptions, (path) =>
        this.#options.world.disk.readFileAsync(path, maxTextFileBytes),
      );
    });
  }

  validator(listener: string): CheckToken {
    const onKeysLoaded = (error: unknown): void => this.#record(listener, 'keys', error);
    return createTokenValidator({ ...this.#options, provider: this.provider(listener), onKeysLoaded }, listener);
  }

  /** All connections to a listener share one token. Throws a ConfigError if a setting is missing. */
  tokenSource(listener: string): () => Promise<Token> {
    const { reader } = this.#options;
    const source = getOrCreate(this.#tokenSources, listener, () =>
      tokenSourceOf(
        (key) => reader.get(reader.saslKeyFor({ listener, mechanism }, key))?.toString(),
        this.provider(listener),
      ),
    );
    return async () => {
      try {
        const token = await source();
        this.#record(listener, 'token', undefined);
        return token;
      } catch (error) {
        this.#record(listener, 'token', error);
        throw error;
      }
    };
  }

  /** Sends each request that the running node would send and validates its own tokens, for a dry run. */
  probe(): Promise<unknown>[] {
    const { reader, settings } = this.#options;
    const inbound = [...settings.inbound].filter(([, offered]) => offered.includes(mechanism));
    const keySets = inbound.map(async ([listener]) => {
      const { keys } = await readKeys(reader, this.provider(listener), listener);
      if (keys.length === 0) throw new Error(`the JWKS of listener ${listener} has no keys`);
    });
    const tokens = Array.from(this.#tokenSources, async ([listener, source]) => {
      const { value } = await source();
      // A broker-only node does not have the controller's listener or its settings.
      if (inbound.some(([name]) => name === listener)) await this.#checkOwnToken(listener, value);
    });
    return [...keySets, ...tokens];
  }

  /** If the keys cannot be loaded, rejects with that error, because the token may be valid. */
  async #checkOwnToken(listener: string, token: string): Promise<void> {
    let loadError: unknown;
    const onKeysLoaded = (error: unknown): void => void (loadError = error);
    const options = { ...this.#options, logger: silentLogger, provider: this.provider(listener), onKeysLoaded };
    const verdict = await createTokenValidator(options, listener)(token);
    if (loadError instanceof Error) throw loadError;
    if ('rejected' in verdict)
      throw new Error(`listener ${listener} rejects the node's own token: ${verdict.rejected}`);
  }

  #record(listener: string, subject: 'keys' | 'token', error: unknown): void {
    const { world, settings } = this.#options;
    const key = `${listener} ${subject}`;
    if (error === undefined) return void this.#failures.delete(key);
    const failure = { message: errorMessage(error), isBetweenNodes: settings.outbound.get(listener) === mechanism };
    this.#failures.set(key, { failure, at: world.clock.monotonic() });
  }
}
