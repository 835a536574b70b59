/**
 * Indexes ACLs by resource pattern: literal name, wildcard (`*`) or prefix. Finding the ACLs for a resource takes a few
 * map lookups, regardless of the number of ACLs.
 *
 *   literal    orders ─▶ entries      * ─▶ entries
 *   prefixed   ord ─▶ entries         one lookup per distinct prefix length
 */
import type { AclImage } from '@tidelog/metadata';
import { AclPatternType } from '@tidelog/protocol';

/** The literal resource name that matches every resource. */
export const wildcard = '*';

type Entries = Set<AclImage>;

export class AclPatterns {
  readonly #literal = new Map<string, Entries>();
  readonly #prefixed = new Map<string, Entries>();
  /** The number of prefixes in the index, by prefix length. */
  readonly #lengths = new Map<number, number>();

  get isEmpty(): boolean {
    return this.#literal.size === 0 && this.#prefixed.size === 0;
  }

  add(acl: AclImage): void {
    const { resourceName: name, patternType } = acl;
    const byName = patternType === AclPatternType.PREFIXED ? this.#prefixed : this.#literal;
    const entries = byName.get(name);
    if (entries !== undefined) return void entries.add(acl);
    byName.set(name, new Set([acl]));
    if (byName === this.#prefixed) this.#lengths.set(name.length, (this.#lengths.get(name.length) ?? 0) + 1);
  }

  remove(acl: AclImage): void {
    const { resourceName: name, patternType } = acl;
    const byName = patternType === AclPatternType.PREFIXED ? this.#prefixed : this.#literal;
    const entries = byName.get(name);
    if (entries?.delete(acl) !== true || entries.size > 0) return;
    byName.delete(name);
    if (byName !== this.#prefixed) return;
    const left = (this.#lengths.get(name.length) ?? 0) - 1;
    if (left > 0) this.#lengths.set(name.length, left);
    else this.#lengths.delete(name.length);
  }

  /** Calls `callback` with the ACLs of each pattern that matches `name`, and stops once it returns true. */
  someFor(name: string, callback: (entries: ReadonlySet<AclImage>) => boolean): boolean {
    const exact = this.#literal.get(name);
    if (exact !== undefined && callback(exact)) return true;
    const all = name === wildcard ? undefined : this.#literal.get(wildcard);
    if (all !== undefined && callback(all)) return true;
    for (const length of this.#lengths.keys()) {
      const entries = length > name.length ? undefined : this.#prefixed.get(name.slice(0, length));
      if (entries !== undefined && callback(entries)) return true;
    }
    return false;
  }

  *entries(): Generator<AclImage, void, undefined> {
    for (const entries of this.#literal.values()) yield* entries;
    for (const entries of this.#prefixed.values()) yield* entries;
  }
}
