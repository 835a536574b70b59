/** The users tab, which manages SCRAM credentials. */
import { countOf } from '@tidelog/base/format';
import { shellArgument, shellWord } from '@tidelog/base/shell-word';
import type { JSX } from 'preact';
import type { UserView } from '../../api/security.ts';
import { scramMechanisms } from '../../core/security-names.ts';
import { linkTo, type Route } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { FilteredList } from '../components/filtered-list.tsx';
import { Loaded } from '../components/loaded.tsx';
import { pathOf } from '../data/api-client.ts';
import { exactName } from '../data/parsers.ts';
import { useResource } from '../data/use-resource.ts';

const others = 'Users who authenticate with OAuth or a certificate are not listed here.';
const shownConfiguredUsers = 50;

export function Users({ route }: { route: Route }): JSX.Element {
  const users = useResource<UserView[]>('/users', { everyMs: 2000 });
  return (
    <>
      <Loaded resource={users}>
        {(all) =>
          all.length === 0 ? (
            <Empty title={`No SCRAM users are stored in the cluster. ${others}`} />
          ) : (
            <FilteredList route={route} label="Filter users" items={all} textOf={({ user }) => user}>
              {(shown) => <UserTable users={shown} />}
            </FilteredList>
          )
        }
      </Loaded>
      <ConfiguredUsers />
      <CommandFooter text="tidelog security users list" />
    </>
  );
}

function ConfiguredUsers(): JSX.Element | null {
  const { data: names } = useResource<string[]>('/configured-users', { everyMs: false });
  if (names === undefined) return <p class="quiet after">Neither are those in a users file or a JAAS configuration.</p>;
  if (names.length === 0) return null;
  return (
    <p class="after">
      The broker's users file or JAAS configuration defines {countOf(names.length, 'user')}:{' '}
      <span class="mono">{names.slice(0, shownConfiguredUsers).join(', ')}</span>
      {names.length > shownConfiguredUsers && ' and more'}. Change them there.
    </p>
  );
}

function UserTable({ users }: { users: readonly UserView[] }): JSX.Element {
  return (
    <>
      <table class="stacked">
        <thead>
          <tr>
            <th>User</th>
            <th>Credentials</th>
            <th>Permissions</th>
            <th>
              <span class="unseen">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {users.map(({ user, credentials }) => (
            <tr key={user}>
              <td class="name">{user}</td>
              <td data-label="Credentials">
                <ul>
                  {credentials.map(({ mechanism, iterations }) => (
                    <li key={mechanism}>
                      {mechanism} <span class="quiet">{countOf(iterations, 'iteration')}</span>
                    </li>
                  ))}
                </ul>
              </td>
              <td data-label="Permissions">
                <a href={linkTo(['security'], { principal: `User:${user}` })}>Show ACLs</a>
              </td>
              <td class="row-actions">
                <SetPassword of={{ user, credentials }} />
                <ActionDialog
                  kind="danger"
                  label="Delete"
                  title={`Delete user ${user}`}
                  submitLabel="Delete user"
                  change={() => ({
                    path: pathOf('users', user),
                    method: 'DELETE',
                    expected: { credentials },
                    command: `tidelog security users delete ${shellArgument(user, '--')}`,
                  })}
                >
                  <p>
                    The user's stored SCRAM passwords and its delegation tokens are removed, and its connections close.
                    Its ACLs remain.
                  </p>
                  <p>
                    If a users file or a JAAS configuration has this user too, it keeps access until you remove it
                    there.
                  </p>
                </ActionDialog>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="quiet after">{others}</p>
    </>
  );
}

/** Changes the password of a user, or creates a user if `of` is omitted. */
export function SetPassword({ of }: { of?: UserView }): JSX.Element {
  const change = (field: Fields): Change | undefined => {
    const user = of?.user ?? field.parse('user', exactName) ?? '';
    const password = field('password');
    const mechanism = field('mechanism');
    if (user === '' || password === '') return undefined;
    const command = `tidelog security users set ${shellWord(user)} --mechanism ${mechanism}`;
    const expected = of === undefined ? { exists: false } : { credentials: of.credentials };
    return { path: pathOf('users', user), method: 'POST', body: { password, mechanism }, expected, command };
  };
  const button =
    of === undefined
      ? ({ kind: 'primary', label: 'New user' } as const)
      : ({ kind: 'row', label: 'Change password', title: `Change password of ${of.user}` } as const);
  const mechanisms = new Set([...(of?.credentials ?? []).map(({ mechanism }) => mechanism), ...scramMechanisms]);
  return (
    <ActionDialog {...button} submitLabel="Save" change={change}>
      {of === undefined && <Field label="User name" name="user" />}
      <div class="fields">
        <label class="field grow">
          Password
          <input name="password" type="password" autocomplete="new-password" />
        </label>
        <label class="field">
          Mechanism
          <select name="mechanism">
            {[...mechanisms].map((mechanism) => (
              <option key={mechanism}>{mechanism}</option>
            ))}
          </select>
        </label>
      </div>
      {of !== undefined && (
        <p class="quiet">This replaces the user's password for this mechanism, but not for the other one.</p>
      )}
    </ActionDialog>
  );
}
