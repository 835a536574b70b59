/** The users tab, which manages SCRAM credentials. */
import { shellArgument, shellWord } from '@tidelog/base/shell-word';
import type { JSX } from 'preact';
import type { UserView } from '../../api/security.ts';
import { countOf } from '../../core/format.ts';
import { scramMechanisms } from '../../core/security-names.ts';
import { linkTo, type Route } from '../app/route.ts';
import { ActionDialog, type Change, type Fields } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { FilteredList } from '../components/filtered-list.tsx';
import { Loaded } from '../components/loaded.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';

const others = 'Users who authenticate with PLAIN, OAuth or a certificate are not listed here.';

export function Users({ route }: { route: Route }): JSX.Element {
  const users = useResource<UserView[]>('/users', { everyMs: 2000 });
  return (
    <>
      <Loaded resource={users}>
        {(all) =>
          all.length === 0 ? (
            <Empty title={`No SCRAM users yet. ${others}`} />
          ) : (
            <FilteredList route={route} label="Filter users" items={all} textOf={({ user }) => user}>
              {(shown) => <UserTable users={shown} />}
            </FilteredList>
          )
        }
      </Loaded>
      <CommandFooter text="tidelog security users list" />
    </>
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
                <a href={linkTo(['security'], { text: `User:${user}` })}>Show ACLs</a>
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
                    command: `tidelog security users delete ${shellArgument(user, '--')}`,
                  })}
                >
                  <p>The user can no longer authenticate with SCRAM. Its open connections and its ACLs remain.</p>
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
    const user = of?.user ?? field('user').trim();
    const password = field('password');
    const mechanism = field('mechanism');
    if (user === '' || password === '') return undefined;
    const command = `tidelog security users set ${shellWord(user)} --mechanism ${mechanism}`;
    return { path: pathOf('users', user), method: 'POST', body: { password, mechanism }, command };
  };
  const button =
    of === undefined
      ? ({ kind: 'primary', label: 'New user' } as const)
      : ({ kind: 'row', label: 'Change password', title: `Change password of ${of.user}` } as const);
  const mechanisms = new Set([...(of?.credentials ?? []).map(({ mechanism }) => mechanism), ...scramMechanisms]);
  return (
    <ActionDialog {...button} submitLabel="Save" change={change}>
      {of === undefined && (
        <label class="field">
          User name
          <input name="user" class="mono" autocomplete="off" spellcheck={false} />
        </label>
      )}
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
      <p class="quiet">This replaces any password that the user has for this mechanism, but not for the other one.</p>
    </ActionDialog>
  );
}
