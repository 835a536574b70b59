/**
 * Whether access control entries allow something, by Kafka's rules:
 *
 * - An entry counts where its pattern, principal (or `User:*`), host (or `*`) and operation (or ALL) match.
 * - One that denies outweighs all that allow.
 * - To be allowed READ, WRITE, DELETE or ALTER is to be allowed DESCRIBE, and ALTER_CONFIGS means DESCRIBE_CONFIGS.
 *   To be denied them says nothing about describing.
 * - Where no entry matches, `allow.everyone.if.no.acl.found` decides about resources that no entry of anybody is about;
 *   all others are rejected.
 */
import type { Uuid } from '@tidelog/core';
import type { AclImage } from '@tidelog/metadata';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import type { Operation, Resource, ResourceType } from '../authorizer.ts';
import { AclPatterns, wildcard } from './acl-patterns.ts';
import { canonicalHost } from './canonical-host.ts';
import { KnownDecisions, type Decision, type Requester } from './known-decisions.ts';

const everyone = 'User:*';
/** Ends no name that anybody gives a resource. */
const unlikely = '\u{10ffff}';

const impliesDescribe: ReadonlySet<number> = new Set([
  AclOperationCode.DESCRIBE,
  AclOperationCode.READ,
  AclOperationCode.WRITE,
  AclOperationCode.DELETE,
  AclOperationCode.ALTER,
]);

/** More than there are types of resources. */
const typeCodes = 16;

/** Entries about resources of one type. */
interface OfType {
  readonly byPrincipal: Map<string, AclPatterns>;
  /** Everybody's. */
  readonly all: AclPatterns;
}

export class AclRules {
  readonly #acls = new Map<Uuid, AclImage>();
  readonly #decisions = new KnownDecisions<Decision>();
  readonly #types = new Map<number, OfType>();
  readonly #allowsUnmentioned: boolean;

  constructor(options: { readonly allowEveryoneIfNoAclFound: boolean }) {
    this.#allowsUnmentioned = options.allowEveryoneIfNoAclFound;
  }

  /** The entry with that id is now this one; or none. */
  set(id: Uuid, changed: AclImage | undefined): void {
    this.#decisions.clear();
    const before = this.#acls.get(id);
    if (before !== undefined) this.#remove(before);
    this.#acls.delete(id);
    if (changed === undefined) return;
    const acl = { ...changed, host: canonicalHost(changed.host) };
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

  /** Clients ask the same again and again: the answers are kept until an entry changes. */
  decide(requester: Requester, operation: Operation, resource: Resource): Decision {
    const { type, name } = resource;
    const question = AclOperationCode[operation] * typeCodes + AclResourceType[type];
    const known = this.#decisions.get(requester, question, name);
    if (known !== undefined) return known;
    const decision = this.#decide(requester, operation, resource);
    this.#decisions.set(requester, question, name, decision);
    return decision;
  }

  #decide(requester: Requester, operation: Operation, { type, name }: Resource): Decision {
    const ofType = this.#types.get(AclResourceType[type]);
    if (ofType === undefined) return this.#allowsUnmentioned ? allowedByDefault : rejectedByDefault;
    const code = AclOperationCode[operation];
    let allowing: AclImage | undefined;
    let denying: AclImage | undefined;
    const look = (entries: ReadonlySet<AclImage>): boolean => {
      for (const acl of entries) {
        if (!isAbout(acl, requester.host, code)) continue;
        if (acl.permissionType !== AclPermissionType.ALLOW) denying = acl;
        else allowing ??= acl;
        if (denying !== undefined) return true;
      }
      return false;
    };
    const isDenied =
      ofType.byPrincipal.get(requester.principal)?.someFor(name, look) === true ||
      (requester.principal !== everyone && ofType.byPrincipal.get(everyone)?.someFor(name, look) === true);
    if (isDenied) return { isAllowed: false, acl: denying };
    if (allowing !== undefined) return { isAllowed: true, acl: allowing };
    const isUnmentioned = this.#allowsUnmentioned && !ofType.all.someFor(name, () => true);
    return isUnmentioned ? allowedByDefault : rejectedByDefault;
  }

  /** Whether there is a name, of a resource that exists or not, on which the operation is allowed. */
  decideAny(requester: Requester, operation: Operation, type: ResourceType): boolean {
    const isAllowed = (name: string): boolean => this.#decide(requester, operation, { type, name }).isAllowed;
    if (isAllowed(unlikely)) return true;
    const byPrincipal = this.#types.get(AclResourceType[type])?.byPrincipal;
    const code = AclOperationCode[operation];
    for (const principal of [requester.principal, everyone]) {
      for (const acl of byPrincipal?.get(principal)?.entries() ?? []) {
        if (acl.permissionType !== AclPermissionType.ALLOW || !isAbout(acl, requester.host, code)) continue;
        const { patternType, resourceName } = acl;
        if (isAllowed(patternType === AclPatternType.PREFIXED ? resourceName + unlikely : resourceName)) return true;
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
const rejectedByDefault: Decision = { isAllowed: false, acl: undefined };

function isAbout(acl: AclImage, host: string, operation: number): boolean {
  if (acl.host !== wildcard && acl.host !== host) return false;
  if (acl.operation === operation || acl.operation === AclOperationCode.ALL) return true;
  if (acl.permissionType !== AclPermissionType.ALLOW) return false;
  if (operation === AclOperationCode.DESCRIBE) return impliesDescribe.has(acl.operation);
  return operation === AclOperationCode.DESCRIBE_CONFIGS && acl.operation === AclOperationCode.ALTER_CONFIGS;
}
