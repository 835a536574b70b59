/** Copies the source's ACLs. It deletes none, because an operator may revoke them only to fence the source. */
import { aclName, type Acl } from '@tidelog/client';
import { problemOf, type Problem } from './core/problems.ts';
import type { Journal } from './journal.ts';
import type { MirrorOptions } from './options.ts';

interface AclComparison {
  /** The ACLs that the target lacks. */
  readonly missing: Acl[];
  /** The names of the target's ACLs that the source has had and has since deleted. */
  readonly revoked: string[];
}

/** Creates the missing ACLs, and returns a problem for each revoked one. */
export async function syncAcls(options: MirrorOptions, journal: Journal): Promise<Problem[]> {
  if (options.acls !== true) return [];
  const { missing, revoked } = await compareAcls(options, journal);
  await journal.save();
  await options.target.admin.createAcls(missing);
  return revoked.map((name) => problemOf(name, 'the source has revoked this ACL, but the target still has it'));
}

/** Also adds the source's ACLs to the journal, without saving it. */
export async function compareAcls({ source, target }: MirrorOptions, journal: Journal): Promise<AclComparison> {
  const [sourceAcls, targetAcls] = await Promise.all([source.admin.describeAcls(), target.admin.describeAcls()]);
  const onSource = new Set(sourceAcls.map(aclName));
  const onTarget = new Set(targetAcls.map(aclName));
  for (const name of onSource) journal.set(`acl/${name}`, true);
  return {
    missing: sourceAcls.filter((acl) => !onTarget.has(aclName(acl))),
    revoked: [...onTarget].filter((name) => !onSource.has(name) && journal.get(`acl/${name}`) === true),
  };
}
