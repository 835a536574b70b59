/** Merges metadata events and group events into one timeline, restricted to what the viewer is authorized to see. */
import type { ClusterEvent, EventQuery, EventPage } from '../api/events.ts';
import type { EventHistory } from '../events/event-history.ts';
import type { GroupEvents } from './group-events.ts';
import type { Viewer } from './viewer.ts';

interface Timeline {
  readonly history: EventHistory;
  readonly groupEvents: GroupEvents;
}

export function readEvents({ history, groupEvents }: Timeline, query: EventQuery, viewer: Viewer): EventPage {
  const { from = 0, to = Infinity, kind, text = '', limit } = query;
  const wanted = text.toLowerCase();
  const matches = (event: ClusterEvent): boolean => {
    if (event.time < from || event.time > to || (kind !== undefined && event.kind !== kind)) return false;
    const words = `${event.title} ${event.reason ?? ''} ${event.details.join(' ')}`;
    return words.toLowerCase().includes(wanted);
  };
  // Remove what the viewer may not see before applying the text search. Otherwise the viewer could discover hidden text
  // by searching for it one letter at a time.
  const shown = [...history.events, ...groupEvents.read()].flatMap((event) => viewer.redact(event) ?? []);
  const found = shown.filter(matches).toSorted((a, b) => b.time - a.time);
  return { events: found.slice(0, limit), more: Math.max(0, found.length - limit), since: history.since };
}
