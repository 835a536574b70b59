/**
 * Returns the known key that is closest to a misspelled one, or undefined if none is close. The distance counts
 * insertions, deletions, substitutions and transpositions, and may be at most `limit` and a third of the key's length.
 */
export function nearestKey(unknown: string, known: Iterable<string>, limit = 8): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.min(limit, Math.floor(unknown.length / 3)) + 1;
  for (const key of known) {
    if (Math.abs(key.length - unknown.length) >= bestDistance) continue;
    const distance = editDistance(unknown, key, bestDistance);
    if (distance < bestDistance) {
      best = key;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns ` (did you mean x?)` if a similar key exists, and an empty string otherwise. */
export function hintFor(unknown: string, known: Iterable<string>): string {
  const nearest = nearestKey(unknown, known);
  return nearest === undefined ? '' : ` (did you mean ${nearest}?)`;
}

/** Returns the edit distance, or Infinity as soon as it is certain to exceed `limit`. */
function editDistance(a: string, b: string, limit: number): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    let least = row;
    for (let column = 1; column <= b.length; column++) {
      const same = a[row - 1] === b[column - 1];
      let cost = Math.min(at(last, column) + 1, at(current, column - 1) + 1, at(last, column - 1) + (same ? 0 : 1));
      if (row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1]) {
        cost = Math.min(cost, at(beforeLast, column - 2) + 1);
      }
      current.push(cost);
      least = Math.min(least, cost);
    }
    if (least > limit) return Infinity;
    beforeLast = last;
    last = current;
  }
  return at(last, b.length);
}

function at(row: readonly number[], column: number): number {
  return row[column] ?? Infinity;
}
