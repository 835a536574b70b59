/** Lists events with their time and reason. The details of an event expand inline. */
import { clockText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import type { ClusterEvent } from '../../api/events.ts';
import { linkTo } from '../app/route.ts';
import { State } from '../components/state.tsx';

export function EventList({ events }: { events: readonly ClusterEvent[] }): JSX.Element {
  const now = new Date();
  return (
    <ol class="events">
      {events.map((event, i) => {
        const time = new Date(event.time);
        const clock = clockText(time, now);
        const isSame = i > 0 && clockText(new Date(events[i - 1]?.time ?? 0), now) === clock;
        return (
          <li key={event.id}>
            <time dateTime={time.toISOString()} title={time.toISOString()} class={isSame ? 'mono again' : 'mono'}>
              {clock}
            </time>
            <EventEntry event={event} />
          </li>
        );
      })}
    </ol>
  );
}

function EventEntry({ event }: { event: ClusterEvent }): JSX.Element {
  const { tone, title, reason, details } = event;
  const route = routeOf(event);
  return (
    <div>
      <p>
        <State tone={tone}>{route === undefined ? title : <a href={linkTo(route)}>{title}</a>}</State>
      </p>
      {reason !== undefined && <p class="quiet">{reason}</p>}
      {details.length > 0 && (
        <details>
          <summary class="quiet">{details.length === 1 ? details[0] : `${details[0]} and more`}</summary>
          {details.length > 1 && <pre>{details.join('\n')}</pre>}
        </details>
      )}
    </div>
  );
}

function routeOf({ kind, topic, group, nodeId }: ClusterEvent): readonly string[] | undefined {
  if (group !== undefined) return ['groups', group];
  if (topic !== undefined) return ['topics', topic, kind === 'config' ? 'settings' : 'partitions'];
  return nodeId === undefined ? undefined : ['brokers', String(nodeId)];
}
