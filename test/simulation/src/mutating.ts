/** What a mutation is, and the ways to put one into production classes and to take it out again. */
import type { Replica } from '@tidelog/broker';
import type { ClusterSettings } from './cluster/settings.ts';
import type { SimCluster } from './cluster/sim-cluster.ts';
import type { Fault } from './faults/fault.ts';
import { allFaults } from './faults/nemesis.ts';

export interface Mutation {
  readonly name: string;
  /** The invariants that it breaks; a violation of another one does not count. */
  readonly breaks: readonly string[];
  /** The first seed that shows it today, if that is not 1. */
  readonly shownBy?: number;
  /** It takes too long for every `npm test`: `npm run simulate -- --mutation 'its name' --seeds 25 --once`. */
  readonly byHand?: boolean;
  /** The faults that bring it out. */
  readonly faults: readonly Fault[];
  readonly settings: (settings: ClusterSettings) => ClusterSettings;
  /** Puts the bug in; what comes back takes it out. */
  readonly apply: (cluster: SimCluster) => () => void;
}

export function faultsNamed(...names: readonly string[]): Fault[] {
  return allFaults.filter(({ name }) => names.includes(name));
}

/** Takes several changes out as one. */
export function together(...undos: readonly (() => void)[]): () => void {
  return () => undos.forEach((undo) => undo());
}

/** Wraps a method of a class; what comes back unwraps it. */
export function wrap<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  wrapped: (original: T[K]) => T[K],
): () => void {
  const original = prototype[name];
  prototype[name] = wrapped(original);
  return () => void (prototype[name] = original);
}

/** The same for a getter. */
export function redefine<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  get: (this: T) => T[K],
): () => void {
  const original = Reflect.getOwnPropertyDescriptor(prototype, name);
  Object.defineProperty(prototype, name, { get, configurable: true });
  return () => {
    if (original === undefined) Reflect.deleteProperty(prototype, name);
    else Object.defineProperty(prototype, name, original);
  };
}

/** Of all objects of one's class. */
export function replaceGetter<T extends object, K extends keyof T>(of: T, name: K, get: (this: T) => T[K]): () => void {
  return redefine(Object.getPrototypeOf(of) as T, name, get);
}

/** Production classes are reached through the first object of theirs that a node makes. */
export function onceSeen<T>(
  cluster: SimCluster,
  find: (replica: Replica) => T | undefined,
  mutate: (found: T) => () => void,
): () => void {
  let undo = (): void => undefined;
  const look = (): void => {
    const replicas = cluster.upNodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    const found = replicas.map(find).find((one) => one !== undefined);
    if (found === undefined) cluster.scheduler.after(10, undefined, 'mutation', look);
    else undo = mutate(found);
  };
  look();
  return () => undo();
}
