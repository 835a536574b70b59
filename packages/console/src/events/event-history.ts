/** Keeps a few thousand recent events in memory, in the form in which the console shows them. */
import { eventDefinitions, must, type LogEvent, type Millis } from '@tidelog/base';
import type { MetadataChange } from '@tidelog/metadata';
import type { ClusterEvent } from '../api/events.ts';

const maxEvents = 5000;
const eventsPerPage = 250;

export class EventHistory {
  /** The events by ID, in the order in which they were added. */
  readonly #events = new Map<string, ClusterEvent>();
  readonly #changedAt = new Map<number, Millis>();
  #since = 0;

  /** Events from before this time may have been dropped or never recorded. */
  get since(): Millis {
    return this.#since;
  }

  get events(): readonly ClusterEvent[] {
    return [...this.#events.values()];
  }

  /** The time at which each broker was last fenced or unfenced, unless that was before the history starts. */
  get changedAt(): ReadonlyMap<number, Millis> {
    return this.#changedAt;
  }

  /** Returns the next events after the one with this ID, or the oldest ones if the ID is unknown. */
  pageAfter(id: string): ClusterEvent[] {
    const { events } = this;
    const start = events.findLastIndex((event) => event.id === id) + 1;
    return events.slice(start, start + eventsPerPage);
  }

  onMetadata(change: MetadataChange): void {
    if (this.#since === 0) this.#since = change.time;
    for (const [nodeId, now] of change.delta.changes.brokers) {
      const before = change.delta.image.cluster.broker(nodeId);
      if (before?.fenced !== now?.fenced) this.#changedAt.set(nodeId, change.time);
    }
  }

  record(logged: LogEvent, id: string, time: Millis): void {
    const { event, message, reason, topic, group, nodeId, host, clientId, change } = logged;
    const client = host && ['Client', clientId, 'at', host].filter(Boolean).join(' ');
    const lines = [client, ...(logged.details ?? []), JSON.stringify(change)].filter(Boolean);
    const details = lines.length === 0 ? [] : limited(lines.join('\n')).split('\n');
    const title = limited(message.charAt(0).toUpperCase() + message.slice(1));
    const subject = { topic: topic && limited(topic), group: group && limited(group), nodeId };
    this.add({ id, time, ...eventDefinitions[event], title, reason: reason && limited(reason), details, ...subject });
  }

  add(event: ClusterEvent): void {
    this.#events.set(event.id, event);
    if (this.#events.size <= maxEvents) return;
    // Drop events of the most frequent kind, so that an unstable group cannot displace a broker failure.
    const byKind = Map.groupBy(this.#events.values(), ({ kind }) => kind);
    const frequent = byKind.values().reduce((a, b) => (a.length >= b.length ? a : b));
    for (const { id } of frequent.splice(0, frequent.length / 5)) this.#events.delete(id);
    this.#since = Math.max(this.#since, must(frequent[0]).time);
  }
}

/** Clients choose parts of these texts. The copy is needed because a slice keeps its whole source in memory. */
function limited(text: string): string {
  return text.length <= 1000 ? text : structuredClone(`${text.slice(0, 1000)}...`);
}
