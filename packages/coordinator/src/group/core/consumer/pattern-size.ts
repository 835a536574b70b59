/**
 * Estimates the size of a regex after its counted repetitions are expanded. Nested repetitions multiply, so a short
 * pattern can take seconds to compile. The estimate takes one pass over the pattern and runs before compilation.
 */

/** The maximum number of atoms in the expanded pattern. It equals RE2's limit for a single repetition count. */
const maxExpandedSize = 1000;
const countedRepeat = /\{(\d+)(?:,(\d*))?\}/y;

/** Returns true if a regex is small enough to compile. A regex without counted repetitions always passes. */
export function isSmallPattern(pattern: string): boolean {
  return expandedSize(pattern) <= Math.max(pattern.length, maxExpandedSize);
}

/** Returns an upper bound on the number of atoms (characters, escapes, classes) in the expanded pattern. */
export function expandedSize(pattern: string): number {
  const outer: number[] = [];
  let sum = 0;
  let last = 0;
  for (let at = 0; at < pattern.length;) {
    const char = pattern[at] as string;
    countedRepeat.lastIndex = at;
    const repeat = char === '{' ? countedRepeat.exec(pattern) : null;
    if (repeat !== null) {
      const times = Math.max(1, Number(repeat[1]), Number(repeat[2] ?? 0));
      sum += last * (times - 1);
      last *= times;
      at += repeat[0].length;
      continue;
    }
    if (char === '(') {
      outer.push(sum);
      sum = last = 0;
    } else if (char === ')') {
      last = sum;
      sum += outer.pop() ?? 0;
    } else if (!'*+?|'.includes(char)) {
      sum += last = 1;
    }
    at = endOfAtom(pattern, at);
  }
  return sum + outer.reduce((all, size) => all + size, 0);
}

/** Returns the index after the character, escape sequence or character class that starts at `at`. */
function endOfAtom(pattern: string, at: number): number {
  if (pattern[at] === '\\') {
    const takesBraces = pattern[at + 2] === '{' && 'pPx'.includes(pattern[at + 1] ?? ' ');
    return takesBraces ? indexAfter(pattern, '}', at + 3) : at + 2;
  }
  if (pattern[at] !== '[') return at + 1;
  let end = at + (pattern[at + 1] === '^' ? 2 : 1);
  // A "]" at the start of a character class is a literal.
  if (pattern[end] === ']') end++;
  while (end < pattern.length && pattern[end] !== ']') {
    if (pattern[end] === '[' && pattern[end + 1] === ':') end = indexAfter(pattern, ':]', end + 2);
    else end += pattern[end] === '\\' ? 2 : 1;
  }
  return end + 1;
}

function indexAfter(pattern: string, text: string, from: number): number {
  const found = pattern.indexOf(text, from);
  return found < 0 ? pattern.length : found + text.length;
}
