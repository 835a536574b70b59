/** The interfaces between a connection and a SASL mechanism. The mechanisms are in @tidelog/security. */
import type { ServerStep } from './core/server-exchange.ts';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

export type LoginSteps = AsyncGenerator<Uint8Array, void, Buffer> | Generator<Uint8Array, void, Buffer>;

export interface ClientMechanism {
  /** As servers call it: `PLAIN`. */
  readonly name: string;
  /** One login at that server. */
  login(server: ServerAddress): LoginSteps;
}

export interface ServerMechanism {
  /** As in sasl.enabled.mechanisms. */
  readonly name: string;
  begin(): ServerExchange;
}

export interface ServerExchange {
  /** A promise that it gives does not reject. */
  respond(message: Buffer): ServerStep | Promise<ServerStep>;
}
