/** Helpers for Kafka principals, which have the form `<type>:<name>`, for example `User:alice`. */
const anonymous = 'User:ANONYMOUS';
export const userType = 'User';

/** Returns whether a client may send delegation token requests: it must have authenticated, and not with a token. */
export function mayHandleTokens({ principal, isByToken }: { principal: string; isByToken: boolean }): boolean {
  return principal !== anonymous && !isByToken;
}

export interface PrincipalParts {
  readonly principalType: string;
  readonly principalName: string;
}

export function partsOf(principal: string): PrincipalParts {
  const at = principal.indexOf(':');
  return { principalType: principal.slice(0, at), principalName: principal.slice(at + 1) };
}

export function principalOf({ principalType, principalName }: PrincipalParts): string {
  return `${principalType}:${principalName}`;
}
