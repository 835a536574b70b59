/** The quotas tab, which manages the client quotas of users, client IDs and IP addresses. */
import { countText } from '@tidelog/base/format';
import { parseNumber } from '@tidelog/base/typed-input';
import type { JSX } from 'preact';
import type { QuotaView } from '../../api/security.ts';
import { entityOptions, quotaCommand } from '../../core/security-commands.ts';
import type { Route } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { FilteredList } from '../components/filtered-list.tsx';
import { Loaded } from '../components/loaded.tsx';
import { byteRate, exactName } from '../data/parsers.ts';
import { useResource } from '../data/use-resource.ts';

type Entity = QuotaView['entity'];

const number = (unit: string) => ({
  parse: (text: string): number => parseNumber(text.trim().replace(new RegExp(`${unit}$`), '')),
  format: (value: number): string => `${countText(value)}${unit}`,
});

const kinds = [
  { key: 'producer_byte_rate', title: 'Produce', unit: 'such as 10 MB/s', ...byteRate },
  { key: 'consumer_byte_rate', title: 'Fetch', unit: 'such as 10 MB/s', ...byteRate },
  { key: 'request_percentage', title: 'Request time', unit: '%', ...number('%') },
  { key: 'controller_mutation_rate', title: 'Mutations', unit: 'partitions/s', ...number('/s') },
  { key: 'connection_creation_rate', title: 'New connections', unit: 'per second', ...number('/s') },
] as const;

const partTitles = { user: 'user', clientId: 'client ID', ip: 'IP address' } as const;
const parts = ['user', 'clientId', 'ip'] as const;

function entityText(entity: Entity): string {
  return parts
    .filter((part) => entity[part] !== undefined)
    .map((part) => (entity[part] === null ? `default ${partTitles[part]}` : `${partTitles[part]} ${entity[part]}`))
    .join(', ');
}

export function Quotas({ route }: { route: Route }): JSX.Element {
  const quotas = useResource<QuotaView[]>('/quotas', { everyMs: 2000 });
  return (
    <>
      <Loaded resource={quotas}>
        {(all) =>
          all.length === 0 ? (
            <Empty title="No quotas are set, so no client is throttled." />
          ) : (
            <FilteredList route={route} label="Filter quotas" items={all} textOf={({ entity }) => entityText(entity)}>
              {(shown) => <QuotaTable quotas={shown} />}
            </FilteredList>
          )
        }
      </Loaded>
      <CommandFooter text="tidelog security quotas list" />
    </>
  );
}

function QuotaTable({ quotas }: { quotas: readonly QuotaView[] }): JSX.Element {
  return (
    <>
      <table class="stacked">
        <thead>
          <tr>
            <th>Applies to</th>
            {kinds.map(({ key, title }) => (
              <th key={key} class="number" title={key}>
                {title}
              </th>
            ))}
            <th>
              <span class="unseen">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {quotas.map((quota) => (
            <QuotaRow key={JSON.stringify(quota.entity)} quota={quota} />
          ))}
        </tbody>
      </table>
      <p class="quiet after">Throughput, request time and connection quotas apply to each broker separately.</p>
    </>
  );
}

function QuotaRow({ quota }: { quota: QuotaView }): JSX.Element {
  const { entity, quotas } = quota;
  const body = { entity, quotas: Object.fromEntries(Object.keys(quotas).map((key) => [key, null])) };
  return (
    <tr>
      <td class="name">{entityText(entity)}</td>
      {kinds.map(({ key, title, format }) => {
        const value = quotas[key];
        return (
          <td key={key} class="number" data-label={title} title={value?.toString()}>
            {typeof value === 'number' && format(value)}
          </td>
        );
      })}
      <td class="row-actions">
        <EditQuota of={quota} />
        <ActionDialog
          kind="danger"
          label="Delete"
          title={`Delete the quotas of ${entityText(entity)}`}
          submitLabel="Delete quotas"
          change={() => ({
            path: '/quotas',
            method: 'PATCH',
            body,
            expected: { quotas },
            command: `tidelog security quotas delete ${entityOptions(entity)}`,
          })}
        >
          <p>The clients get the next less specific quota, or are no longer throttled.</p>
        </ActionDialog>
      </td>
    </tr>
  );
}

/** Changes the quotas of an entity, or sets those of a new one if `of` is omitted. */
export function EditQuota({ of }: { of?: QuotaView }): JSX.Element {
  const partsIn = (field: Fields) => parts.filter((part) => (field('type') || 'user').split('+').includes(part));
  const entityIn = (field: Fields): Entity =>
    of?.entity ?? Object.fromEntries(partsIn(field).map((part) => [part, field.parse(part, exactName) ?? null]));
  // Only an IP address can have a connection quota, and it can have no other quota.
  const kindsIn = (field: Fields) =>
    kinds.filter(({ key }) => (key === 'connection_creation_rate') === 'ip' in entityIn(field));
  const change = (field: Fields): Change | undefined => {
    const changed = kindsIn(field)
      .map((kind) => [kind.key, field.parse(kind.key, kind) ?? null] as const)
      .filter(([key, value]) => value !== (of?.quotas[key] ?? null));
    const body = { entity: entityIn(field), quotas: Object.fromEntries(changed) };
    const expected = of === undefined ? { exists: false } : { quotas: of.quotas };
    return changed.length === 0
      ? undefined
      : { path: '/quotas', method: 'PATCH', body, expected, command: quotaCommand(body) };
  };
  const button =
    of === undefined
      ? ({ kind: 'primary', label: 'New quota' } as const)
      : ({ kind: 'row', label: 'Edit', title: `Edit the quotas of ${entityText(of.entity)}` } as const);
  return (
    <ActionDialog {...button} submitLabel="Save" change={change}>
      {(field: Fields) => (
        <div class="columns">
          {of === undefined && (
            <label class="field whole">
              Applies to
              <select name="type">
                <option value="user">User</option>
                <option value="clientId">Client ID</option>
                <option value="user+clientId">User and client ID</option>
                <option value="ip">IP address</option>
              </select>
            </label>
          )}
          {(of === undefined ? partsIn(field) : []).map((part) => (
            <Field
              key={part}
              label={partTitles[part].replace(/^./, (letter) => letter.toUpperCase())}
              name={part}
              width="whole"
              placeholder="Empty for the default quota"
            />
          ))}
          {kindsIn(field).map(({ key, title, unit, format }) => {
            const value = of?.quotas[key];
            return (
              <Field
                key={key}
                label={`${title} (${unit})`}
                name={key}
                placeholder="Not set"
                defaultValue={typeof value === 'number' ? format(value) : undefined}
              />
            );
          })}
        </div>
      )}
    </ActionDialog>
  );
}
