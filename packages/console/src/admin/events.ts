/** Merges metadata events and group events into one timeline, restricted to what the viewer is authorized to see. */
import type { ClusterEvent, EventChoice, EventPage } from '../api/events.ts';
import type { EventHistory } from '../events/event-history.ts';
import type { GroupEvents } from './group-events.ts';
import type { Viewer } from './viewer.ts';

interface Timeline {
  readonly history: EventHistory;
  readonly groupEvents: GroupEvents;
}

export function readEvents({ history, groupEvents }: Timeline, choice: EventChoice, viewer: Viewer): EventPage {
  const { from = 0, to = Infinity, kind, text = '', limit } = choice;
  const wanted = text.toLowerCase();
  const fits = (event: ClusterEvent): boolean => {
    if (event.time < from || event.time > to || (kind !== undefined && event.kind !== kind)) return false;
    const words = `${event.title} ${event.reason ?? ''} ${event.details.join(' ')}`;
    return words.toLowerCase().includes(wanted);
  };
  // Apply authorization before the text search, or searches would reveal hidden text one letter at a time.
  const shown = [...history.events, ...groupEvents.read()].flatMap((event) => viewer.shown(event) ?? []);
  const found = shown.filter(fits).toSorted((a, b) => b.time - a.time);
  return { events: found.slice(0, limit), more: Math.max(0, found.length - limit), since: history.since };
}
