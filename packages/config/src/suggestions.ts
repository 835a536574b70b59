import editDistance from 'damerau-levenshtein';

/**
 * Returns the known key that is closest to a misspelled one, or undefined if none is close. The distance counts
 * insertions, deletions, substitutions and transpositions, and may be at most `limit` and a third of the key's length.
 */
export function nearestKey(unknown: string, known: Iterable<string>, limit = 8): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.min(limit, Math.floor(unknown.length / 3)) + 1;
  for (const key of known) {
    if (Math.abs(key.length - unknown.length) >= bestDistance) continue;
    const distance = editDistance(unknown, key).steps;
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
