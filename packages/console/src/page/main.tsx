/** The entry point of the web console. It maps each route to its view. */
import { QueryCache, QueryClient, QueryClientProvider } from '@tanstack/preact-query';
import { render, type JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { SessionView } from '../api/session.ts';
import { ignoreDoubleClicks } from './app/double-clicks.ts';
import { Frame } from './app/frame.tsx';
import { lazyView } from './app/lazy-view.tsx';
import { linkTo, useRoute, type Route } from './app/route.ts';
import { sections } from './app/sections.ts';
import { SignIn } from './app/sign-in.tsx';
import { Broker } from './brokers/broker.tsx';
import { Brokers } from './brokers/brokers.tsx';
import { Skeleton } from './components/loaded.tsx';
import { ModalHost } from './components/modal-button.tsx';
import { hasToken, problemOf } from './data/api-client.ts';
import { queryDefaults } from './data/query-defaults.ts';
import { takeTokenFromLink } from './data/session.ts';
import { useResource, type Resource } from './data/use-resource.ts';
import { Events } from './events/events.tsx';
import { Group } from './groups/group.tsx';
import { Groups } from './groups/groups.tsx';
import { Overview } from './overview/overview.tsx';
import { Topic } from './topics/topic.tsx';
import { Topics } from './topics/topics.tsx';

const Transactions = lazyView(
  'transactions',
  async () => (await import('./transactions/transactions.tsx')).Transactions,
);
const Reassignments = lazyView(
  'reassignments',
  async () => (await import('./brokers/reassignments.tsx')).Reassignments,
);
const Queues = lazyView('queues', async () => (await import('./queues/queues.tsx')).Queues);
const Schemas = lazyView('schemas', async () => (await import('./schemas/schemas.tsx')).Schemas);
const Security = lazyView('security', async () => (await import('./security/security.tsx')).Security);

const sessionPath = '/session';

const queries: QueryClient = new QueryClient({
  defaultOptions: { queries: queryDefaults },
  queryCache: new QueryCache({
    onError: (error, { queryKey: [path] }) => {
      if (problemOf(error).status !== 401) return;
      // Discard the data of an ended session, so that the next user does not see it.
      if (path === sessionPath) queries.removeQueries({ predicate: ({ queryKey }) => queryKey[0] !== sessionPath });
      else void queries.invalidateQueries({ queryKey: [sessionPath] });
    },
  }),
});

function App(): JSX.Element {
  const route = useRoute();
  const [section = '', name] = route.parts;
  useEffect(() => {
    const title = sections.find(({ path }) => path === section)?.title;
    document.title = [name, title, 'Tidelog'].filter((part) => part !== undefined).join(' \u00b7 ');
  }, [section, name]);
  const session = useResource<SessionView>(sessionPath, { everyMs: false });
  return (
    <ModalHost view={session.problem?.status === 401 ? 'sign-in' : linkTo(route.parts)}>
      <Screen route={route} session={session} />
    </ModalHost>
  );
}

function Screen({ route, session: { data, problem } }: { route: Route; session: Resource<SessionView> }): JSX.Element {
  const [section = '', name] = route.parts;
  if (problem?.status === 401) return <SignIn problem={problem} />;
  if (data === undefined && problem === undefined)
    return (
      <main>
        <Skeleton />
      </main>
    );
  return (
    <Frame route={route} principal={hasToken() ? data?.principal : undefined}>
      <View key={`${section}/${name}`} route={route} />
    </Frame>
  );
}

function View({ route }: { route: Route }): JSX.Element {
  const [section, name] = route.parts;
  if (section === undefined) return <Overview />;
  if (section === 'topics') return name === undefined ? <Topics route={route} /> : <Topic route={route} name={name} />;
  if (section === 'groups') return name === undefined ? <Groups /> : <Group groupId={name} />;
  if (section === 'schemas') return <Schemas route={route} />;
  if (section === 'queues') return <Queues route={route} />;
  if (section === 'transactions') return <Transactions route={route} />;
  if (section === 'security') return <Security route={route} />;
  if (section === 'brokers' && name === 'reassignments') return <Reassignments route={route} />;
  if (section === 'brokers') return name === undefined ? <Brokers /> : <Broker nodeId={name} />;
  if (section === 'events') return <Events route={route} />;
  return (
    <>
      <h1>Page not found</h1>
      <a href={linkTo([])}>Go to the overview</a>
    </>
  );
}

takeTokenFromLink();
ignoreDoubleClicks();
window.addEventListener('hashchange', () => takeTokenFromLink() && location.reload());
// Remove the placeholder that index.html shows while this script is loading.
document.body.replaceChildren();
render(
  <QueryClientProvider client={queries}>
    <App />
  </QueryClientProvider>,
  document.body,
);
