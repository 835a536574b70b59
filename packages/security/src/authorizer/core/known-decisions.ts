/**
 * What was decided before, by who asked, from where, what and about which name. Found by one lookup for each of them:
 * to write the question down as one text would take longer than all of that.
 */
import type { AclImage } from '@tidelog/metadata';

/** Some megabytes at most, also when somebody asks for ever new names. */
const maxDecisions = 10_000;
/** No topic has a longer name, but clients may ask about groups and transactions with names of 32 KiB. */
const nameMaxLength = 249;

export class KnownDecisions<Decision> {
  readonly #byPrincipal = new Map<string, Map<string, Map<number, Map<string, Decision>>>>();
  #size = 0;

  /** `question` stands for an operation on a type of resource. */
  get({ principal, host }: Requester, question: number, name: string): Decision | undefined {
    return this.#byPrincipal.get(principal)?.get(host)?.get(question)?.get(name);
  }

  set({ principal, host }: Requester, question: number, name: string, decision: Decision): void {
    if (name.length > nameMaxLength) return;
    if (this.#size >= maxDecisions) this.clear();
    this.#size++;
    const byHost = childOf(this.#byPrincipal, principal);
    const byQuestion = childOf(byHost, host);
    childOf(byQuestion, question).set(name, decision);
  }

  clear(): void {
    if (this.#size === 0) return;
    this.#size = 0;
    this.#byPrincipal.clear();
  }
}

function childOf<K, L, V>(parent: Map<K, Map<L, V>>, key: K): Map<L, V> {
  const known = parent.get(key);
  if (known !== undefined) return known;
  const made = new Map<L, V>();
  parent.set(key, made);
  return made;
}

/** Who asks. */
export interface Requester {
  /** `User:alice`. */
  readonly principal: string;
  /** A canonicalHost. */
  readonly host: string;
}

export interface Decision {
  readonly isAllowed: boolean;
  /** The entry that decided; undefined where none matches. */
  readonly acl: AclImage | undefined;
}
