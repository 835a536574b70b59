/** The sign-in page. It offers the methods that the broker lists in its 401 response. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import { signInWithPassword, signInWithToken } from '../data/session.ts';
import { textOfField } from '../data/text-of-field.ts';
import { useAction } from '../data/use-action.ts';

export function SignIn({ problem }: { problem: Problem }): JSX.Element {
  const { methods = [] } = problem;
  const [method, setMethod] = useState(methods[0]);
  const action = useAction((form: HTMLFormElement) =>
    method === 'password'
      ? signInWithPassword(textOfField(form, 'username'), textOfField(form, 'password'))
      : signInWithToken(textOfField(form, 'token').trim()),
  );
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    action.run(event.currentTarget as HTMLFormElement);
  };
  const other = methods.find((one) => one !== method);
  const useOther = (): void => {
    action.reset();
    setMethod(other);
  };
  return (
    <main>
      <form class="panel narrow" onSubmit={submit}>
        <h1>Sign in to Tidelog</h1>
        {method === undefined && <p>{problem.detail}.</p>}
        {method === 'password' && <PasswordFields />}
        {method === 'token' && <TokenField />}
        {action.problem !== undefined && (
          <div class="note bad" role="alert">
            <p>{action.problem.detail}</p>
          </div>
        )}
        {method !== undefined && (
          <button class="primary" disabled={action.isRunning}>
            Sign in
          </button>
        )}
        {other !== undefined && (
          <button type="button" class="link" onClick={useOther}>
            {other === 'token' ? 'Use a token' : 'Use a password'}
          </button>
        )}
      </form>
    </main>
  );
}

function PasswordFields(): JSX.Element {
  return (
    <>
      <p class="quiet">Use the SASL credentials of your Kafka user.</p>
      <label class="field">
        User name
        <input name="username" autocomplete="username" autocapitalize="off" required autofocus />
      </label>
      <label class="field">
        Password
        <input name="password" type="password" autocomplete="current-password" required />
      </label>
    </>
  );
}

function TokenField(): JSX.Element {
  return (
    <>
      <p class="quiet">
        Enter the broker's admin token or an OAuth access token. A generated token is in the broker's log and in the
        file that admin.token.file names.
      </p>
      <label class="field">
        Token
        <input name="token" type="password" autocomplete="current-password" required autofocus />
      </label>
    </>
  );
}
