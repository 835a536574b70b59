/**
 * Evaluates ACLs according to Kafka's rules:
 *
 * - An ACL applies if its resource pattern, principal (or `User:*`), host (or `*`, or a CIDR range) and operation (or
 *   ALL) match.
 * - A DENY overrides any ALLOW.
 * - Allowing READ, WRITE, DELETE or ALTER implies DESCRIBE, and allowing ALTER_CONFIGS implies DESCRIBE_CONFIGS. A DENY
 *   has no such implications.
 * - If no ACL applies, access is denied, unless the resource has no ACLs for any principal and
 *   `allow.everyone.if.no.acl.found` is true.
 */
import type { Uuid } from '@tidelog/base';
import type { AclImage } from '@tidelog/metadata';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import type { Operation, Resource, ResourceType } from '../authorizer.ts';
import { AclPatterns, wildcard } from './acl-patterns.ts';
import { canonicalHost, isInRange } from './hosts.ts';
import { DecisionCache, type Decision, type Requester } from './decision-cache.ts';

const everyone = 'User:*';
/** A character that no real resource name ends with. `decideAny` uses it to build names that no literal ACL matches. */
const unusedSuffix = '\u{10ffff}';

const impliesDescribe: ReadonlySet<number> = new Set([
  AclOperationCode.DESCRIBE,
  AclOperationCode.READ,
  AclOperationCode.WRITE,
  AclOperationCode.DELETE,
  AclOperationCode.ALTER,
]);

/** Exceeds every resource type code, so that an operation and a resource type can be packed into one number. */
const typeCodes = 16;

/** The ACLs of one resource type. */
interface ResourceTypeAcls {
  readonly byPrincipal: Map<string, AclPatterns>;
  /** The ACLs of all principals. */
  readonly all: AclPatterns;
}

export class AclRules {
  readonly #acls = new Map<Uuid, AclImage>();
  readonly #decisions = new DecisionCache<Decision>();
  readonly #types = new Map<number, ResourceTypeAcls>();
  readonly #allowIfNoAclFound: boolean;

  constructor(options: { readonly allowEveryoneIfNoAclFound: boolean }) {
    this.#allowIfNoAclFound = options.allowEveryoneIfNoAclFound;
  }

  /** Adds or replaces the ACL with this ID, or removes it if `changed` is undefined. */
  set(id: Uuid, changed: AclImage | undefined): void {
    this.#decisions.clear();
    const before = this.#acls.get(id);
    if (before !== undefined) this.#remove(before);
    this.#acls.delete(id);
    if (changed === undefined) return;
    const acl = { ...changed, host: changed.host.includes('/') ? changed.host : canonicalHost(changed.host) };
    this.#acls.set(id, acl);
    this.#add(acl);
  }

  #add(acl: AclImage): void {
    const ofType = this.#types.get(acl.resourceType) ?? { byPrincipal: new Map(), all: new AclPatterns() };
    this.#types.set(acl.resourceType, ofType);
    const ofPrincipal = ofType.byPrincipal.get(acl.principal) ?? new AclPatterns();
    ofType.byPrincipal.set(acl.principal, ofPrincipal);
    ofPrincipal.add(acl);
    ofType.all.add(acl);
  }

  /** Decides whether the operation is allowed. Decisions are cached until an ACL changes. */
  decide(requester: Requester, operation: Operation, resource: Resource): Decision {
    const { type, name } = resource;
    const action = AclOperationCode[operation] * typeCodes + AclResourceType[type];
    const known = this.#decisions.get(requester, action, name);
    if (known !== undefined) return known;
    const decision = this.#decide(requester, operation, resource);
    this.#decisions.set(requester, action, name, decision);
    return decision;
  }

  #decide(requester: Requester, operation: Operation, { type, name }: Resource): Decision {
    const ofType = this.#types.get(AclResourceType[type]);
    if (ofType === undefined) return this.#allowIfNoAclFound ? allowedByDefault : deniedByDefault;
    const code = AclOperationCode[operation];
    let allowing: AclImage | undefined;
    let denying: AclImage | undefined;
    const findDeny = (entries: ReadonlySet<AclImage>): boolean => {
      for (const acl of entries) {
        if (!appliesTo(acl, requester.host, code)) continue;
        if (acl.permissionType !== AclPermissionType.ALLOW) denying = acl;
        else allowing ??= acl;
        if (denying !== undefined) return true;
      }
      return false;
    };
    const isDenied =
      ofType.byPrincipal.get(requester.principal)?.someFor(name, findDeny) === true ||
      (requester.principal !== everyone && ofType.byPrincipal.get(everyone)?.someFor(name, findDeny) === true);
    if (isDenied) return { isAllowed: false, acl: denying };
    if (allowing !== undefined) return { isAllowed: true, acl: allowing };
    const isAllowedByDefault = this.#allowIfNoAclFound && !ofType.all.someFor(name, () => true);
    return isAllowedByDefault ? allowedByDefault : deniedByDefault;
  }

  /** Returns whether the operation is allowed on at least one resource name of this type, existing or not. */
  decideAny(requester: Requester, operation: Operation, type: ResourceType): boolean {
    const isAllowed = (name: string): boolean => this.#decide(requester, operation, { type, name }).isAllowed;
    if (isAllowed(unusedSuffix)) return true;
    const byPrincipal = this.#types.get(AclResourceType[type])?.byPrincipal;
    const code = AclOperationCode[operation];
    for (const principal of [requester.principal, everyone]) {
      for (const acl of byPrincipal?.get(principal)?.entries() ?? []) {
        if (acl.permissionType !== AclPermissionType.ALLOW || !appliesTo(acl, requester.host, code)) continue;
        const { patternType, resourceName } = acl;
        if (isAllowed(patternType === AclPatternType.PREFIXED ? resourceName + unusedSuffix : resourceName))
          return true;
      }
    }
    return false;
  }

  #remove(acl: AclImage): void {
    const ofType = this.#types.get(acl.resourceType);
    const ofPrincipal = ofType?.byPrincipal.get(acl.principal);
    ofPrincipal?.remove(acl);
    if (ofPrincipal?.isEmpty === true) ofType?.byPrincipal.delete(acl.principal);
    ofType?.all.remove(acl);
  }
}

const allowedByDefault: Decision = { isAllowed: true, acl: undefined };
const deniedByDefault: Decision = { isAllowed: false, acl: undefined };

function appliesTo(acl: AclImage, host: string, operation: number): boolean {
  if (acl.host !== wildcard && acl.host !== host && !isInRange(acl.host, host)) return false;
  if (acl.operation === operation || acl.operation === AclOperationCode.ALL) return true;
  if (acl.permissionType !== AclPermissionType.ALLOW) return false;
  if (operation === AclOperationCode.DESCRIBE) return impliesDescribe.has(acl.operation);
  return operation === AclOperationCode.DESCRIBE_CONFIGS && acl.operation === AclOperationCode.ALTER_CONFIGS;
}
