/**
 * Auditors that use `@tidelog/client` the way real applications do when things go wrong. Each process alternates
 * between these behaviors:
 *
 *  - a handler that only computes, which must not block the event loop
 *  - one slow message with a small buffer, while later messages finish
 *  - a stream whose destination buffers messages and then fails
 *  - a handler that hangs forever, whose partitions another member must take over
 *
 * The auditors' usual invariants apply: no offset is committed before its record is processed, and every record is
 * processed in the end. In addition, no message may be delivered while its `onAssigned` listener is running.
 */
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { callbackify } from 'node:util';
import type { Assignment, Consumer, Message, StreamMessage } from '@tidelog/client';
import type { Millis } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { TransactionHistory } from '../transactions/oracle/transaction-history.ts';
import { auditGroup, ledgerTopic } from '../transactions/transaction-settings.ts';
import { Violation } from '../violation.ts';
import type { Application } from './application.ts';

export interface DifficultAuditorOptions {
  readonly cluster: SimCluster;
  readonly application: Application;
  readonly history: TransactionHistory;
  readonly protocol: 'consumer' | 'classic';
  readonly mayHang: boolean;
}

interface Auditor {
  readonly application: Application;
  readonly consumer: Consumer;
  readonly onDelivered: (message: Message) => void;
  readonly onProcessed: (message: Message) => void;
  readonly fail: (invariant: string, detail: string) => void;
}

const computeMs: Millis = 20;
/** The consumer reads the clock at least once every eight messages. */
const maxBlockedMs: Millis = 9 * computeMs;
const slowMs: Millis = 3000;
const messagesPerBehavior = 30;

/** Thrown by a stream's destination. */
class DeliberateFailure extends Error {}

export async function auditWithDifficulties(options: DifficultAuditorOptions): Promise<void> {
  const { cluster, application, history, protocol, mayHang } = options;
  const { name, random } = application;
  const fail = (invariant: string, detail: string): void => cluster.fail(new Violation(invariant, `${name} ${detail}`));
  /** The latest `onAssigned` call of each partition, while it is running. */
  const preparing = new Map<number, Assignment>();
  const onAssigned = async (assignment: Assignment): Promise<void> => {
    const partitions = assignment.get(ledgerTopic) ?? [];
    for (const partition of partitions) preparing.set(partition, assignment);
    await application.sleep(500 * random.next());
    for (const partition of partitions) if (preparing.get(partition) === assignment) preparing.delete(partition);
  };
  const auditor: Auditor = {
    application,
    consumer: application.join(auditGroup, { protocol, commitIntervalMs: 500, maxBufferedBytes: 4096, onAssigned }),
    onDelivered: ({ partition }) => {
      if (preparing.has(partition)) fail('delivered before onAssigned finished', `received partition ${partition}`);
    },
    onProcessed: (message) => history.onAudited(name, message),
    fail,
  };
  const behaviors = [computeOnly, lagOnOneMessage, pipeToFailingDestination, ...(mayHang ? [hang] : [])];
  for (let next = random.below(behaviors.length); ; next++) {
    const behavior = behaviors[next % behaviors.length];
    cluster.trace(`${name} switches to ${behavior?.name}`);
    await behavior?.(auditor);
  }
}

/** Runs a handler for `messagesPerBehavior` messages. The handler receives each message's index. */
async function runSome(
  { consumer, onDelivered, onProcessed }: Auditor,
  concurrency: number,
  handle: (index: number) => void | Promise<void>,
): Promise<void> {
  const stop = new AbortController();
  let started = 0;
  const handler = async (message: Message): Promise<void> => {
    onDelivered(message);
    const index = started++;
    if (started === messagesPerBehavior) stop.abort();
    await handle(index);
    onProcessed(message);
  };
  await consumer.run(handler, { concurrency, orderBy: 'none', signal: stop.signal });
}

function computeOnly(auditor: Auditor): Promise<void> {
  const { application, fail } = auditor;
  let blockedMs = 0;
  return runSome(auditor, 1, () => {
    if (blockedMs === 0) application.kafka.cluster.world.timers.endOfTurn(() => (blockedMs = 0));
    application.compute(computeMs);
    blockedMs += computeMs;
    if (blockedMs > maxBlockedMs) fail('event loop blocked', `ran handlers for ${blockedMs} ms without yielding`);
  });
}

function lagOnOneMessage(auditor: Auditor): Promise<void> {
  return runSome(auditor, 4, (index) => (index === 0 ? auditor.application.sleep(slowMs) : undefined));
}

function hang(auditor: Auditor): Promise<void> {
  return runSome(auditor, 2, (index) => (index === 5 ? new Promise(() => undefined) : undefined));
}

async function pipeToFailingDestination({ application, consumer, onProcessed }: Auditor): Promise<void> {
  let written = 0;
  const save = async (message: StreamMessage<Message>): Promise<void> => {
    await application.sleep(10);
    if (++written === messagesPerBehavior) throw new DeliberateFailure();
    onProcessed(message);
    message.ack();
  };
  const write = callbackify(save);
  const destination = new Writable({
    objectMode: true,
    write: (message: StreamMessage<Message>, _, done) => write(message, done),
  });
  await pipeline(consumer.stream(), destination).catch((error: unknown) => {
    if (!(error instanceof DeliberateFailure)) throw error;
  });
}
