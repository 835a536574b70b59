/** Who somebody is, in Kafka's form: `User:alice`. */
export const anonymous = 'User:ANONYMOUS';
export const userType = 'User';

/** Delegation tokens are for those who have logged in, and not with one. */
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
