/** The interface between the broker's thread (backend-proxy.ts) and the console's worker (console-worker.ts). */
import type { MessagePort } from 'node:worker_threads';
import type { ConnectOptions, LogFields, LogLevel, Millis } from '@tidelog/base';
import type { RemoteLog } from '@tidelog/operations';
import type { RegistryResponse } from '@tidelog/registry';
import type { AuthorizationContext, AuthorizerSettings, ClientQuotas } from '@tidelog/security';
import type { SchemaRegistryOptions } from '../decoders/schema-registry.ts';

/** Serves a request of the built-in schema registry with the ACLs of a principal: a POST if it has a body, or a GET. */
export type BuiltInRegistry = (url: string, context: AuthorizationContext, body?: string) => Promise<RegistryResponse>;

export interface WorkerSettings {
  /** The address of this broker. */
  readonly bootstrap: string;
  readonly saslMechanism: string | undefined;
  /** Undefined if authorization is disabled. */
  readonly authorizer: AuthorizerSettings | undefined;
  readonly schemaRegistry: SchemaRegistryOptions | undefined;
  readonly hasBuiltInRegistry: boolean;
  readonly idleIntervalMs: Millis | undefined;
}

/** An authenticated HTTP request. */
export interface ForwardedRequest {
  readonly id: number;
  readonly principal: string;
  readonly remoteAddress: string;
  /** Changes whenever the ACLs change. */
  readonly aclVersion: number;
  readonly logLevel: LogLevel | undefined;
  /** How far the node's wall clock is ahead of the system time. Only a test moves it. */
  readonly clockOffsetMs: Millis;
}

export interface WorkerFunctions {
  /** Serves one HTTP request on the port, and resolves when the port has closed. */
  serve(port: MessagePort, request: ForwardedRequest): Promise<void>;
}

export type QuotaKey = Parameters<ClientQuotas['charge']>[0];

/** Identifies a generator in the broker's thread, which the worker advances with `next`. */
export type GeneratorId = number;

export interface BrokerFunctions {
  log(level: LogLevel, fields: LogFields, message: string): void;
  connect(port: MessagePort, options: ConnectOptions): void;
  /** Starts a SASL exchange with the broker's credentials. */
  authenticate(server: { readonly host: string; readonly port: number }): GeneratorId;
  /** Yields the ACLs in pages, so that copying them does not block the broker. */
  acls(): GeneratorId;
  /** Yields the cluster events in pages. */
  events(): GeneratorId;
  next(id: GeneratorId, input?: Uint8Array): Promise<IteratorResult<unknown>>;
  historyStart(): Millis;
  brokerChanges(): BrokerChanges;
  remoteLogsOf(topicId: string): ReadonlyMap<number, RemoteLog>;
  configuredUsers(): string[];
  callRegistry: BuiltInRegistry;
  /** Returns whether the credentials of a request are still valid, and the current version of the ACLs. */
  recheck(requestId: number): { readonly isValid: boolean; readonly aclVersion: number };
  /** Returns undefined unless the request was authenticated with a password. */
  startSession(requestId: number): string | undefined;
  endSession(requestId: number): void;
  /** Returns how long the principal must wait, or undefined if no quota of this kind is set. */
  quotaDelayMs(key: QuotaKey, principal: string): Millis | undefined;
  chargeQuota(key: QuotaKey, principal: string, amount: number): void;
  recordRequestTime(principal: string, busyMs: Millis): void;
}

export interface BrokerChanges {
  /** The IDs of the brokers that are being drained or have been drained. */
  readonly drained: ReadonlySet<number>;
  /** The time at which each broker was last fenced or unfenced, if the event history contains it. */
  readonly changedAt: ReadonlyMap<number, Millis>;
}

/** The client ID of the console, both for its Kafka requests and for selecting a user's quota. */
export const consoleClientId = 'tidelog-console';
