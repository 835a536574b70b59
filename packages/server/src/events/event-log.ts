/** Receives all events of a node, summarizes bursts, and passes the rest to the log and to the console's history. */
import { EventHistory } from '@tidelog/console';
import {
  logEvent,
  type LogEvent,
  type LogFields,
  type Metrics,
  type Millis,
  type Timer,
  type World,
} from '@tidelog/base';
import type { MetadataChange } from '@tidelog/metadata';
import { maxReportedItems, type SkippedReport } from '@tidelog/operations';
import type { LeaderChange } from '@tidelog/raft';
import { LRUCache } from 'lru-cache';
import type { ServerLogger } from '../logging/logging.ts';
import { crashedBrokers, metadataEvents } from './core/metadata-events.ts';

interface EventLogOptions {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly logger: ServerLogger;
  readonly metrics: Metrics;
}

/** The events of one window that have the same name and subject. */
interface Burst {
  readonly subject: Pick<LogEvent, 'event' | 'principal'>;
  count: number;
}

const windowMs: Millis = 10_000;
/** A script can delete hundreds of ACLs or schemas in one window, and no other line records which. */
const burstLimitOf = (event: LogEvent['event']): number => (event === 'admin-change' ? 1000 : 50);
/** Clients choose the names of groups and topics. Beyond this many bursts, only the principal distinguishes them. */
const maxBursts = 200;
/** The time for which the health report includes a crash or a loss of unread records. */
const reportedMs: Millis = 3_600_000;

export class EventLog {
  readonly history = new EventHistory();
  readonly #world: EventLogOptions['world'];
  readonly #nodeId: number;
  readonly #output: ServerLogger;
  readonly #bursts = new Map<string, Burst>();
  readonly #skipped = new LRUCache<string, Omit<SkippedReport, 'agoMs'> & { readonly at: Millis }>({ max: 1000 });
  readonly #crashes: { readonly nodeId: number; readonly time: Millis }[] = [];
  #windowEnd: Millis = -Infinity;
  #summaryTimer: Timer | undefined;
  #sequence = 0;
  #quorumEpoch = 0;

  constructor({ world, logger, metrics }: EventLogOptions, nodeId: number) {
    this.#nodeId = nodeId;
    this.#world = world;
    this.#output = logger;
    const help = 'Records that were deleted before they were consumed. The group is empty if a fetch revealed it.';
    const metric = { name: 'tidelog_group_skipped_records_total', help, labels: ['group', 'topic'] };
    metrics.counterOf(metric, () =>
      Array.from(this.#skipped.values(), ({ group, topic, records }) => [{ group, topic }, records] as const),
    );
  }

  /** Returns the totals of the recent `records-skipped` events for the health report, newest first. */
  recentlySkipped(): SkippedReport[] {
    const now = this.#world.clock.monotonic();
    const totals = Array.from(this.#skipped.values(), ({ at, ...total }) => ({ ...total, agoMs: now - at }));
    return totals.filter(({ agoMs }) => agoMs < reportedMs).slice(0, maxReportedItems);
  }

  /** Returns the ID of a broker for each of its recent crashes. */
  recentlyCrashed(): number[] {
    return this.#crashes.filter(({ time }) => this.#world.clock.wall() - time < reportedMs).map(({ nodeId }) => nodeId);
  }

  /** Returns a logger that sends events here, and all other lines to `others`. */
  tap(others: ServerLogger): ServerLogger {
    const at = (level: 'info' | 'warn') => (fields: LogFields, message: string) => {
      if (fields['event'] === undefined) return others[level](fields, message);
      const event = { ...fields, message } as LogEvent;
      if (event.event === 'records-skipped') this.#countSkipped(event);
      if (this.#admit(event)) this.#write(event);
    };
    // Inherit the other members, including the accessors that change the log level at runtime.
    return Object.assign(Object.create(others) as ServerLogger, { info: at('info'), warn: at('warn') });
  }

  /** All nodes derive the same events from the metadata log, so only the active controller logs them. */
  onMetadata(change: MetadataChange, { isActiveController }: { readonly isActiveController: boolean }): void {
    this.history.onMetadata(change);
    for (const nodeId of crashedBrokers(change)) this.#crashes.push({ nodeId, time: change.time });
    this.#crashes.splice(0, this.#crashes.length - maxReportedItems);
    for (const [index, event] of metadataEvents(change).entries()) {
      this.history.record(event, `${change.image.offset}-${index}`, change.time);
      if (isActiveController && this.#admit(event)) logEvent(this.#output, event);
    }
  }

  onController({ leaderId: nodeId, epoch, isLeader }: Pick<LeaderChange, 'leaderId' | 'epoch' | 'isLeader'>): void {
    // Ignore a leader that was only briefly unreachable and still has the same epoch.
    if (nodeId < 0 || epoch <= this.#quorumEpoch) return;
    this.#quorumEpoch = epoch;
    const message = `node ${nodeId} is the active controller in epoch ${epoch}`;
    const event = { event: 'controller-elected', message, nodeId } as const;
    this.history.record(event, `quorum-${epoch}`, this.#world.clock.wall());
    if (isLeader) logEvent(this.#output, event);
  }

  /** Ends the current window and writes its summaries. */
  flush(): void {
    this.#summaryTimer?.cancel();
    this.#summaryTimer = undefined;
    for (const { subject, count } of this.#bursts.values()) {
      const suppressed = count - burstLimitOf(subject.event);
      if (suppressed > 0)
        this.#write({ ...subject, suppressed, message: `${suppressed} more ${subject.event} events` });
    }
    this.#bursts.clear();
    this.#windowEnd = this.#world.clock.monotonic() + windowMs;
  }

  /** Returns false if the event is left to a summary. It is then logged only at the debug level. */
  #admit({ message, ...fields }: LogEvent): boolean {
    const now = this.#world.clock.monotonic();
    if (now >= this.#windowEnd) this.flush();
    const { event, principal, api, group, topic } = fields;
    const exact = { event, principal, api, group, topic };
    const fits = this.#bursts.size < maxBursts || this.#bursts.has(JSON.stringify(exact));
    const subject = fits ? exact : { event, principal, api };
    const key = JSON.stringify(subject);
    const burst = this.#bursts.get(key) ?? { subject, count: 0 };
    this.#bursts.set(key, burst);
    if (++burst.count <= burstLimitOf(event)) return true;
    this.#summaryTimer ??= this.#world.timers.after(this.#windowEnd - now, () => this.flush());
    this.#output.debug(fields, message);
    return false;
  }

  #write(event: LogEvent): void {
    const time = Math.round(this.#world.clock.wall());
    this.history.record(event, `${this.#nodeId}-${time}-${this.#sequence++}`, time);
    logEvent(this.#output, event);
  }

  #countSkipped({ group = '', topic = '', records, clientId, host }: LogEvent): void {
    if (typeof records !== 'number') return;
    const key = `${topic} ${group}`;
    const total = (this.#skipped.get(key)?.records ?? 0) + records;
    const client = group === '' ? `${String(clientId).slice(0, 100)} at ${String(host)}` : undefined;
    this.#skipped.set(key, { group, topic, client, records: total, at: this.#world.clock.monotonic() });
  }
}
