/** The entry point of the web console. It maps each route to its view. */
import { QueryClient, QueryClientProvider } from '@tanstack/preact-query';
import { render, type JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { Frame } from './app/frame.tsx';
import { linkTo, useRoute, type Route } from './app/route.ts';
import { sections } from './app/sections.ts';
import { Broker } from './brokers/broker.tsx';
import { Brokers } from './brokers/brokers.tsx';
import { Events } from './events/events.tsx';
import { Group } from './groups/group.tsx';
import { Groups } from './groups/groups.tsx';
import { Overview } from './overview/overview.tsx';
import { Topic } from './topics/topic.tsx';
import { Topics } from './topics/topics.tsx';

// Do not retry failed requests: the API's errors are actionable, and a retry would only delay them.
const queries = new QueryClient({ defaultOptions: { queries: { retry: false, staleTime: 1000 } } });

function App(): JSX.Element {
  const route = useRoute();
  const [section = '', name] = route.parts;
  useEffect(() => {
    const title = sections.find(({ path }) => path === section)?.title;
    document.title = [name, title, 'Tidelog'].filter((part) => part !== undefined).join(' \u00b7 ');
  }, [section, name]);
  return (
    <QueryClientProvider client={queries}>
      <Frame route={route}>
        <View key={`${section}/${name}`} route={route} />
      </Frame>
    </QueryClientProvider>
  );
}

function View({ route }: { route: Route }): JSX.Element {
  const [section, name] = route.parts;
  if (section === undefined) return <Overview />;
  if (section === 'topics') return name === undefined ? <Topics route={route} /> : <Topic route={route} name={name} />;
  if (section === 'groups') return name === undefined ? <Groups /> : <Group groupId={name} />;
  if (section === 'brokers') return name === undefined ? <Brokers /> : <Broker nodeId={name} />;
  if (section === 'events') return <Events route={route} />;
  return (
    <>
      <h1>Page not found</h1>
      <a href={linkTo([])}>Go to the overview</a>
    </>
  );
}

render(<App />, document.body);
