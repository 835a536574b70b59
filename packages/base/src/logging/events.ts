/**
 * Defines the events that explain an incident afterward. An event is a log line with the field `event`. The node's
 * logger summarizes bursts of them and keeps the recent ones for the console. docs/operate/events.md describes each
 * one.
 */
import type { LogFields, Logger } from '../world/logger.ts';

/** `kind` is the console's filter and `tone` its color. A `bad` event is a warning, and never part of ordinary use. */
export const eventDefinitions = {
  'controller-elected': { kind: 'controller', tone: 'quiet' },
  'broker-online': { kind: 'broker', tone: 'good' },
  'broker-changed': { kind: 'broker', tone: 'quiet' },
  'broker-down': { kind: 'broker', tone: 'bad' },
  'self-healing': { kind: 'broker', tone: 'bad' },
  'leader-changed': { kind: 'leader', tone: 'quiet' },
  'partition-stopped': { kind: 'leader', tone: 'warn' },
  'partition-offline': { kind: 'leader', tone: 'bad' },
  'unclean-election': { kind: 'leader', tone: 'bad' },
  'isr-shrunk': { kind: 'replica', tone: 'warn' },
  'isr-expanded': { kind: 'replica', tone: 'good' },
  'replicas-changed': { kind: 'replica', tone: 'quiet' },
  balancer: { kind: 'replica', tone: 'quiet' },
  'balancer-waiting': { kind: 'replica', tone: 'warn' },
  'topic-changed': { kind: 'topic', tone: 'quiet' },
  'config-changed': { kind: 'config', tone: 'quiet' },
  'rebalance-triggered': { kind: 'group', tone: 'quiet' },
  'member-removed': { kind: 'group', tone: 'bad' },
  'member-replaced': { kind: 'group', tone: 'quiet' },
  'rebalance-completed': { kind: 'group', tone: 'quiet' },
  'group-evicted': { kind: 'group', tone: 'warn' },
  'group-expired': { kind: 'group', tone: 'quiet' },
  'locks-expired': { kind: 'group', tone: 'warn' },
  'delivery-limit-reached': { kind: 'group', tone: 'bad' },
  'records-skipped': { kind: 'group', tone: 'bad' },
  'records-expired': { kind: 'retention', tone: 'quiet' },
  'offset-out-of-range': { kind: 'retention', tone: 'warn' },
  'transaction-ended': { kind: 'transaction', tone: 'warn' },
  'transactional-id-expired': { kind: 'transaction', tone: 'quiet' },
  'admin-change': { kind: 'admin', tone: 'quiet' },
  'admin-change-failed': { kind: 'admin', tone: 'warn' },
  'token-removed': { kind: 'admin', tone: 'quiet' },
} as const;

/** No field may contain a secret or the content of a record. The console shows only the fields declared here. */
export interface LogEvent extends LogFields {
  readonly event: keyof typeof eventDefinitions;
  /** States what happened. It must not start with a name, because the console capitalizes it. */
  readonly message: string;
  readonly reason?: string | undefined;
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
  /** The node that the event is about. */
  readonly nodeId?: number | undefined;
  readonly principal?: string | undefined;
  /** The client's address. */
  readonly host?: string | undefined;
  readonly clientId?: string | null | undefined;
  /** The affected partitions or configuration keys. */
  readonly details?: readonly string[] | undefined;
  /** The parameters of an administrative change. */
  readonly change?: unknown;
}

export function logEvent(logger: Logger, { message, ...fields }: LogEvent): void {
  logger[eventDefinitions[fields.event].tone === 'bad' ? 'warn' : 'info'](fields, message);
}
