/** The access tab of a topic: what each principal may do, and the ACLs that decide it. */
import { countOf } from '@tidelog/base/format';
import type { JSX } from 'preact';
import type { TopicAccessView } from '../../api/security.ts';
import type { Route } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { AclTable, disabledText, titleOf } from './acls.tsx';

export function TopicAccess({ route }: { route: Route }): JSX.Element {
  const topic = route.parts[1] ?? '';
  const access = useResource<TopicAccessView>(pathOf('topics', topic, 'access'));
  return (
    <Loaded resource={access}>
      {({ isEnabled, principals, acls, omitted }) => {
        if (!isEnabled) return <Empty title={disabledText} />;
        return (
          <>
            {omitted > 0 && <p class="note">The list is incomplete: it omits {countOf(omitted, 'ACL')}.</p>}
            <table class="stacked" aria-label="Principals">
              <thead>
                <tr>
                  <th>Principal</th>
                  <th>Host</th>
                  <th>Consume</th>
                  <th>Produce</th>
                  <th>Other operations</th>
                </tr>
              </thead>
              <tbody>
                {principals.map((row) => (
                  <PrincipalRow key={`${row.principal} ${row.host}`} {...row} />
                ))}
              </tbody>
            </table>
            <p class="quiet after">
              The principals in super.users can do everything. A consumer in a group also needs Read on the group.
            </p>
            {acls.length > 0 && (
              <section class="part">
                <h2>ACLs that apply</h2>
                <AclTable acls={acls} />
              </section>
            )}
            <CommandFooter text={`tidelog security acls list --topic ${topic} --resource-pattern-type match`} />
          </>
        );
      }}
    </Loaded>
  );
}

function PrincipalRow({ principal, host, operations }: TopicAccessView['principals'][number]): JSX.Element {
  const verdictOn = (operation: 'READ' | 'WRITE'): JSX.Element =>
    operations.includes(operation) ? <State tone="good">Allowed</State> : <State tone="quiet">Denied</State>;
  const others = operations.filter((operation) => operation !== 'READ' && operation !== 'WRITE');
  return (
    <tr>
      <td class="name">{principal === 'User:*' ? 'All other principals' : principal}</td>
      <td data-label="Host">{host === '*' ? <span class="quiet">any</span> : host}</td>
      <td data-label="Consume">{verdictOn('READ')}</td>
      <td data-label="Produce">{verdictOn('WRITE')}</td>
      <td data-label="Other">{others.map(titleOf).join(', ') || <span class="quiet">none</span>}</td>
    </tr>
  );
}
