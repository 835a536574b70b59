/** The ACLs tab. A row combines the operations that a principal is allowed or denied on one resource. */
import { countOf } from '@tidelog/base/format';
import { parseName } from '@tidelog/base/typed-input';
import { parseHost, parsePrincipal } from '@tidelog/operations/acl-input';
import type { JSX } from 'preact';
import type { AclPage, AclView } from '../../api/security.ts';
import { aclCommand } from '../../core/security-commands.ts';
import { aclResourceTypes, operationsByResource } from '../../core/security-names.ts';
import { linkTo, replaceQuery, type Route } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { DebouncedInput } from '../components/debounced-input.tsx';
import { Empty } from '../components/empty.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { useResource } from '../data/use-resource.ts';

export const disabledText =
  'Authorization is disabled, so every client can do everything. To use ACLs, set authorizer.class.name on all ' +
  'brokers and controllers.';

export function Acls({ route }: { route: Route }): JSX.Element {
  const text = route.query.get('text') ?? '';
  const principal = route.query.get('principal');
  const query = new URLSearchParams({ text, ...(principal !== null && { principal }) });
  const page = useResource<AclPage>(`/acls?${query}`, { everyMs: 2000, keepsOld: true });
  return (
    <>
      {page.data?.isEnabled === true && (
        <div class="tools">
          <DebouncedInput
            label="Filter by principal or resource"
            value={text}
            onChange={(value) => replaceQuery(route, { text: value })}
          />
          {principal !== null && (
            <p class="prose">
              Only the ACLs that apply to <span class="mono">{principal}</span>.{' '}
              <a href={linkTo(['security'])}>Show all</a>
            </p>
          )}
        </div>
      )}
      <Loaded resource={page}>
        {({ isEnabled, acls, omitted }) => {
          if (!isEnabled) return <Empty title={disabledText} />;
          if (acls.length === 0)
            return <Empty title={text === '' && principal === null ? 'No ACLs yet.' : 'No ACLs match.'} />;
          return (
            <>
              <AclTable acls={acls} />
              <p class="quiet after">
                {omitted > 0 && `${countOf(omitted, 'more ACL')} not shown: use the filter. `}
                Deny takes precedence over allow. The principals in super.users need no ACLs.
              </p>
            </>
          );
        }}
      </Loaded>
      <CommandFooter text="tidelog security acls list" />
    </>
  );
}

/** Converts `DESCRIBE_CONFIGS` to `Describe configs`. */
export function titleOf(name: string): string {
  return name.charAt(0) + name.slice(1).toLowerCase().replaceAll('_', ' ').replace(/ id$/, ' ID');
}

export function AclTable({ acls }: { acls: readonly AclView[] }): JSX.Element {
  const rows = Map.groupBy(acls, (acl) => JSON.stringify({ ...acl, operation: undefined }));
  return (
    <table class="stacked">
      <thead>
        <tr>
          <th>Principal</th>
          <th>Permission</th>
          <th>Operations</th>
          <th>Resource</th>
          <th>Host</th>
          <th>
            <span class="unseen">Actions</span>
          </th>
        </tr>
      </thead>
      <tbody>{Array.from(rows, ([key, row]) => row[0] && <AclRow key={key} first={row[0]} acls={row} />)}</tbody>
    </table>
  );
}

function AclRow({ first, acls }: { first: AclView; acls: readonly AclView[] }): JSX.Element {
  const { principal, permission, resourceType, resourceName, patternType, host } = first;
  const operations = acls.map(({ operation }) => titleOf(operation)).join(', ');
  const isWildcard = resourceName === '*' && patternType === 'LITERAL';
  const resource = (
    <span>
      {titleOf(resourceType)}
      {patternType === 'PREFIXED' && ' prefix'} {isWildcard && '(all)'}
      {!isWildcard && resourceType !== 'CLUSTER' && <span class="mono">{resourceName}</span>}
    </span>
  );
  return (
    <tr>
      <td class="name">{principal}</td>
      <td data-label="Permission">
        <State tone={permission === 'ALLOW' ? 'good' : 'bad'}>{titleOf(permission)}</State>
      </td>
      <td data-label="Operations">{operations}</td>
      <td data-label="Resource">{resource}</td>
      <td data-label="Host">{host === '*' ? <span class="quiet">any</span> : host}</td>
      <td class="row-actions">
        <ActionDialog
          kind="danger"
          label="Delete"
          title={`Delete ACLs of ${principal} on ${resourceName}`}
          submitLabel={`Delete ${countOf(acls.length, 'ACL')}`}
          change={() => ({ path: '/acls/delete', method: 'POST', body: { acls }, command: aclCommand('delete', acls) })}
        >
          <p>
            {titleOf(permission)} {operations} on {resource}. The change applies to connected clients immediately.
          </p>
        </ActionDialog>
      </td>
    </tr>
  );
}

const resourceTypeIn = (field: Fields) => (field('resourceType') || 'TOPIC') as AclView['resourceType'];

function creationOf(field: Fields): Change | undefined {
  const resourceType = resourceTypeIn(field);
  const parseResourceName = (text: string): string => {
    const isWildcard = text === '*' && field('patternType') !== 'PREFIXED';
    if (resourceType === 'TOPIC' && !isWildcard && !/^[\w.-]+$/.test(text)) {
      throw new Error('This matches no topic. Expected a name, a prefix without *, or the literal * for all');
    }
    return resourceType === 'USER' && !isWildcard ? parsePrincipal(text) : parseName(text);
  };
  const common = {
    principal: field.parse('principal', { parse: parsePrincipal }) ?? '',
    permission: field('permission') as AclView['permission'],
    resourceType,
    patternType: (field('patternType') || 'LITERAL') as AclView['patternType'],
    resourceName:
      resourceType === 'CLUSTER' ? 'kafka-cluster' : (field.parse('resourceName', { parse: parseResourceName }) ?? ''),
    host: field.parse('host', { parse: parseHost }) ?? '*',
  };
  const operations: readonly AclView['operation'][] = operationsByResource[resourceType];
  const acls = operations.filter((one) => field(one) !== '').map((operation) => ({ ...common, operation }));
  if (common.principal === '' || common.resourceName === '' || acls.length === 0) return undefined;
  return { path: '/acls', method: 'POST', body: { acls }, command: aclCommand('create', acls) };
}

export function NewAcl(): JSX.Element {
  return (
    <ActionDialog kind="primary" label="New ACL" submitLabel="Create" change={creationOf}>
      {(field: Fields) => (
        <>
          <div class="fields">
            <Field label="Principal" name="principal" width="grow" placeholder="User:alice" />
            <Choice label="Permission" name="permission" values={['ALLOW', 'DENY']} />
          </div>
          <div class="fields">
            <Choice label="Resource type" name="resourceType" values={aclResourceTypes} />
            {resourceTypeIn(field) !== 'CLUSTER' && (
              <>
                <Choice label="Pattern" name="patternType" values={['LITERAL', 'PREFIXED']} />
                <Field label="Resource name" name="resourceName" width="grow" placeholder="A name, or * for all" />
              </>
            )}
          </div>
          <fieldset key={resourceTypeIn(field)}>
            <legend>Operations</legend>
            {operationsByResource[resourceTypeIn(field)].map((operation) => (
              <label key={operation} class="switch">
                <input type="checkbox" name={operation} /> {titleOf(operation)}
              </label>
            ))}
          </fieldset>
          <Field label="Client IP address" name="host" placeholder="Any" />
        </>
      )}
    </ActionDialog>
  );
}

function Choice({ label, name, values }: { label: string; name: string; values: readonly string[] }): JSX.Element {
  return (
    <label class="field">
      {label}
      <select name={name}>
        {values.map((value) => (
          <option key={value} value={value}>
            {titleOf(value)}
          </option>
        ))}
      </select>
    </label>
  );
}
