/** The events page. Its filters are stored in the URL, so that a time range can be shared as a link. */
import { clockText, countText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import type { ClusterEvent, EventPage } from '../../api/events.ts';
import { replaceQuery, type QueryChange, type Route } from '../app/route.ts';
import { BoundInput } from '../components/bound-input.tsx';
import { DebouncedInput } from '../components/debounced-input.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { useCopy } from '../components/use-copy.ts';
import { errorOf, instant } from '../data/parsers.ts';
import { useResource } from '../data/use-resource.ts';
import { EventList } from './event-list.tsx';

const kinds: Readonly<Record<ClusterEvent['kind'], string>> = {
  broker: 'Brokers',
  leader: 'Leader elections',
  replica: 'ISR changes and reassignments',
  group: 'Groups and rebalances',
  topic: 'Topics',
  config: 'Configuration changes',
  controller: 'Controller elections',
  admin: 'Administrative changes',
  transaction: 'Transactions',
  retention: 'Retention',
};

export function Events({ route }: { route: Route }): JSX.Element {
  const { query } = route;
  const from = query.get('from') ?? '';
  const to = query.get('to') ?? '';
  const kind = query.get('kind') ?? '';
  const text = query.get('text') ?? '';
  const isValid = [from, to].every((one) => errorOf(instant, one) === undefined);
  const timeOf = (one: string): string => (one === '' || !isValid ? '' : String(instant.parse(one)));
  const choice = { from: timeOf(from), to: timeOf(to), kind, text };
  const given = Object.entries(choice).filter((pair): pair is [string, string] => (pair[1] ?? '') !== '');
  const path = `/events?${new URLSearchParams(given).toString()}`;
  const events = useResource<EventPage>(path, { everyMs: 3000, keepsOld: true });
  const set = (change: QueryChange): void => replaceQuery(route, change);
  return (
    <>
      <header class="bar">
        <h1>Events</h1>
      </header>
      <div class="tools">
        <select
          aria-label="Event type"
          value={kind}
          onChange={({ currentTarget }) => set({ kind: currentTarget.value })}
        >
          <option value="">All events</option>
          {Object.entries(kinds).map(([value, title]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
        <DebouncedInput label="Contains" value={text} onChange={(value) => set({ text: value })} />
        <BoundInput kind="time" label="From" value={from} onChange={(value) => set({ from: value })} />
        <BoundInput kind="time" label="To" value={to} onChange={(value) => set({ to: value })} />
        <CopyLink />
      </div>
      {isValid && <Loaded resource={events}>{(data) => <Found page={data} isChosen={given.length > 0} />}</Loaded>}
    </>
  );
}

function Found({ page, isChosen }: { page: EventPage; isChosen: boolean }): JSX.Element {
  const { events, more, since } = page;
  if (events.length === 0) {
    const none = 'No events yet. Leader elections, configuration changes and rebalances will appear here.';
    return <Empty title={isChosen ? 'No events match the filters.' : none} />;
  }
  return (
    <>
      <EventList events={events} />
      <p class="quiet after">
        {more > 0 && `${countText(more)} older events are not shown: narrow the time range. `}
        {since > 0 &&
          `For events before ${clockText(new Date(since), new Date())} or before a broker restart, also read the logs.`}
      </p>
    </>
  );
}

function CopyLink(): JSX.Element {
  const { isCopied, copy } = useCopy();
  return (
    <button type="button" onClick={() => copy(location.href)}>
      {isCopied ? 'Copied' : 'Copy link'}
    </button>
  );
}
