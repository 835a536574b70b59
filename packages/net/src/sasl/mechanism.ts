/** The interfaces between a connection and a SASL mechanism. The mechanisms are in @tidelog/security. */
import type { ServerStep } from './core/server-exchange.ts';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

export type ClientExchange = AsyncGenerator<Uint8Array, void, Buffer> | Generator<Uint8Array, void, Buffer>;

export interface ClientMechanism {
  /** The SASL mechanism name, for example `PLAIN`. */
  readonly name: string;
  /** Starts an exchange with the server. The generator yields client tokens and receives the server's replies. */
  authenticate(server: ServerAddress): ClientExchange;
}

export interface ServerMechanism {
  /** The mechanism name, as listed in sasl.enabled.mechanisms. */
  readonly name: string;
  begin(): ServerExchange;
}

export interface ServerExchange {
  /** Evaluates a client token. A failure is returned as a `failed` step; the promise never rejects. */
  respond(message: Buffer): ServerStep | Promise<ServerStep>;
}
