/**
 * Defines `Mutation`, a bug that is injected on purpose to test the simulator, and the helpers that patch production
 * classes and restore them afterward.
 */
import type { Replica } from '@tidelog/broker';
import { assert } from '@tidelog/base';
import type { ClusterSettings } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { Fault } from '../faults/fault.ts';
import { allFaults } from '../faults/nemesis.ts';
import type { LivenessScenario } from '../liveness/partial-faults.ts';
import type { Exemption } from '../oracle/exemptions.ts';

export interface Mutation {
  readonly name: string;
  /** The invariants that the mutation is expected to violate. Other violations do not count as detecting it. */
  readonly breaks: readonly string[];
  /** How long the mutation test injects faults, in virtual milliseconds. Defaults to a minute. */
  readonly faultMs?: number;
  /** The exemptions that can apply in this mutation's runs and must not hide the bug. */
  readonly despite?: readonly Exemption[];
  /** True if replaying the recorded seed takes over ten seconds. Only `npm run test:all` then tests the mutation. */
  readonly long?: boolean;
  /** True if detecting the mutation needs too many seeds for a test. Run it with `--mutation` instead. */
  readonly manualOnly?: boolean;
  /** The faults that expose the bug. */
  readonly faults: readonly Fault[];
  /** The permanent fault that exposes the bug. */
  readonly liveness?: LivenessScenario;
  readonly settings: (settings: ClusterSettings) => ClusterSettings;
  /** Injects the bug and returns a function that removes it. */
  readonly apply: (cluster: SimCluster) => () => void;
}

/** Leaves out the long mutations, unless the tests run with `npm run test:all`. */
export function selectedForTests(mutations: readonly Mutation[]): Mutation[] {
  return mutations.filter(({ long }) => long !== true || process.env['TIDELOG_CONFORMANCE'] === 'all');
}

export function faultsNamed(...names: readonly string[]): Fault[] {
  for (const wanted of names)
    assert(
      allFaults.some(({ name }) => name === wanted),
      `unknown fault ${wanted}`,
    );
  return allFaults.filter(({ name }) => names.includes(name));
}

/** Combines several undo functions into one. */
export function together(...undos: readonly (() => void)[]): () => void {
  return () => undos.forEach((undo) => undo());
}

/** Wraps a method of a class and returns a function that restores the original. */
export function wrap<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  wrapped: (original: T[K]) => T[K],
): () => void {
  const original = prototype[name];
  prototype[name] = wrapped(original);
  return () => void (prototype[name] = original);
}

/** Replaces a getter and returns a function that restores the original. */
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

/** Replaces a getter for all instances of the object's class. */
export function replaceGetter<T extends object, K extends keyof T>(of: T, name: K, get: (this: T) => T[K]): () => void {
  return redefine(Object.getPrototypeOf(of) as T, name, get);
}

/**
 * Polls the replicas until `find` returns an object, then calls `mutate` with it. This lets a mutation patch a class
 * that its package does not export.
 */
export function onceSeen<T>(
  cluster: SimCluster,
  find: (replica: Replica) => T | undefined,
  mutate: (found: T) => () => void,
): () => void {
  let undo = (): void => undefined;
  const poll = (): void => {
    const replicas = cluster.upNodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    const found = replicas.map(find).find((one) => one !== undefined);
    if (found === undefined) cluster.scheduler.after(10, undefined, 'mutation', poll);
    else undo = mutate(found);
  };
  poll();
  return () => undo();
}
