/** Set operations on short lists, such as lists of broker IDs, and stepped operations on the lists of a request. */
import type { Steps } from '@tidelog/base';

/** Returns the elements of `list` that are not in `excluded`, in their original order. */
export function without<T>(list: readonly T[], excluded: readonly T[]): readonly T[] {
  return excluded.length === 0 ? list : list.filter((element) => !excluded.includes(element));
}

/** Returns true if two duplicate-free lists have the same elements in any order. */
export function sameMembers<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((element) => b.includes(element)));
}

export function hasDuplicates(list: readonly unknown[]): boolean {
  return new Set(list).size !== list.length;
}

/** Returns the elements that occur more than once. */
export function duplicatesOf<T>(list: Iterable<T>): ReadonlySet<T> {
  const seen = new Set<T>();
  const duplicates = new Set<T>();
  for (const element of list) (seen.has(element) ? duplicates : seen).add(element);
  return duplicates;
}

/** Like `Array.prototype.map`, with one step per element. */
export function* mapEach<T, Result>(list: Iterable<T>, map: (element: T) => Result): Steps<Result[]> {
  const results: Result[] = [];
  for (const element of list) {
    results.push(map(element));
    yield;
  }
  return results;
}

/** Like `Array.prototype.filter`, with one step per element. */
export function* filterEach<T>(list: Iterable<T>, isKept: (element: T) => boolean): Steps<T[]> {
  const kept: T[] = [];
  for (const element of list) {
    if (isKept(element)) kept.push(element);
    yield;
  }
  return kept;
}
