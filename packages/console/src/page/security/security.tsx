/** The security page, with tabs for ACLs, SCRAM users and client quotas. */
import type { JSX } from 'preact';
import type { Route } from '../app/route.ts';
import { Tabs } from '../components/tabs.tsx';
import { Acls, NewAcl } from './acls.tsx';
import { EditQuota, Quotas } from './quotas.tsx';
import { SetPassword, Users } from './users.tsx';

const tabs = { acls: 'ACLs', users: 'Users', quotas: 'Quotas' } as const;

export function Security({ route }: { route: Route }): JSX.Element {
  const tab = route.parts[1] ?? 'acls';
  const [action, list] = contentOf(tab, route);
  return (
    <>
      <header class="bar spread">
        <h1>Security</h1>
        {action}
      </header>
      <Tabs label="Security sections" base={['security']} tabs={tabs} current={tab} />
      {list}
    </>
  );
}

function contentOf(tab: string, route: Route): [action: JSX.Element, list: JSX.Element] {
  if (tab === 'users') return [<SetPassword />, <Users route={route} />];
  return tab === 'quotas' ? [<EditQuota />, <Quotas route={route} />] : [<NewAcl />, <Acls route={route} />];
}
