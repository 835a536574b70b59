/** Signs the user in and out. The browser stores only a token, and only until the tab is closed. */
import type { NewSession } from '../../api/session.ts';
import { fetchJson, storeToken } from './api-client.ts';

export async function signInWithPassword(username: string, password: string): Promise<void> {
  // Basic authentication allows no colon in a name, so the broker also accepts a NUL character as the separator.
  const separator = username.includes(':') ? '\0' : ':';
  const utf8 = String.fromCodePoint(...new TextEncoder().encode(username + separator + password));
  const headers = { authorization: `Basic ${btoa(utf8)}` };
  const { token } = await fetchJson<NewSession>('/session', { method: 'POST', headers });
  storeToken(token);
}

export async function signInWithToken(token: string): Promise<void> {
  const [other] = /[^ -~]/u.exec(token) ?? [];
  if (other !== undefined)
    throw new Error(`The token contains "${other}", but can have only ASCII characters. Copy it again.`);
  await fetchJson('/session', { headers: { authorization: `Bearer ${token}` } });
  storeToken(token);
}

/** Ends the session and reloads the page, which discards all data that the user has loaded. */
export async function signOut(): Promise<void> {
  try {
    await fetchJson('/session', { method: 'DELETE' });
  } finally {
    storeToken(undefined);
    location.reload();
  }
}

/** Takes the token from a sign-in link (`#token=...`) and removes it from the address bar. */
export function takeTokenFromLink(): boolean {
  const token = /^#token=([\w-]+)$/.exec(location.hash)?.[1];
  if (token === undefined) return false;
  storeToken(token);
  history.replaceState(null, '', '#/');
  return true;
}
