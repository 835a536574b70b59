/** Finds the principals that may be unable to authenticate on the target. No API can copy their passwords. */
import { hasCode, type Kafka } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import { problemOf, type Problem } from './core/problems.ts';

const userPrefix = 'User:';

/** Returns warnings about the users that have SCRAM credentials or ACLs on `known`, which is usually the source. */
export async function checkPrincipals(known: Kafka, target: Kafka): Promise<Problem[]> {
  try {
    return await compareUsers(known, target);
  } catch (error) {
    return [problemOf('users', `cannot check that they can authenticate on the target. ${errorMessage(error)}`)];
  }
}

async function compareUsers(known: Kafka, target: Kafka): Promise<Problem[]> {
  const scramUsers = await mechanismsByUser(known);
  const aclUsers = await usersWithAcls(known);
  if (scramUsers.size === 0 && aclUsers.length === 0) return [];
  const targetUsers = await mechanismsByUser(target);

  const warnings: Problem[] = [];
  for (const [user, mechanisms] of scramUsers) {
    const missing = mechanisms.filter((mechanism) => targetUsers.get(user)?.includes(mechanism) !== true);
    const names = missing.join(' or ');
    const reason = `cannot authenticate on the target with ${names}. Run "tidelog security users set" there`;
    if (missing.length > 0) warnings.push(problemOf(userPrefix + user, reason));
  }
  for (const user of aclUsers) {
    if (scramUsers.has(user) || targetUsers.has(user)) continue;
    const reason = 'has ACLs, but no SCRAM credentials on the target. Check that it can authenticate there';
    warnings.push(problemOf(userPrefix + user, reason));
  }
  return warnings;
}

async function mechanismsByUser({ admin }: Kafka): Promise<Map<string, string[]>> {
  try {
    const users = await admin.describeUserScramCredentials();
    return new Map(users.map(({ user, credentials }) => [user, credentials.map(({ mechanism }) => mechanism)]));
  } catch (error) {
    // Kafka before 2.7 lacks this API, so only its ACLs name its users.
    if (hasCode(error, 'UNSUPPORTED_VERSION')) return new Map();
    throw error;
  }
}

async function usersWithAcls({ admin }: Kafka): Promise<string[]> {
  try {
    const acls = await admin.describeAcls();
    const principals = acls.map(({ principal }) => principal).filter((principal) => principal.startsWith(userPrefix));
    const users = principals.map((principal) => principal.slice(userPrefix.length));
    return users.filter((user) => user !== '*' && user !== 'ANONYMOUS');
  } catch (error) {
    // A cluster without an authorizer has no ACLs.
    if (hasCode(error, 'SECURITY_DISABLED')) return [];
    throw error;
  }
}
