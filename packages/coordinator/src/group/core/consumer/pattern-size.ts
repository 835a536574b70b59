/**
 * Estimates the cost of compiling a regex and of matching one character with it, in units of one literal character.
 * Even a short pattern can take seconds to compile, because nested repetitions multiply and the compiler expands a
 * case-insensitive range one code point at a time. The estimate therefore runs before compilation, in one pass over the
 * pattern.
 */

/** A pattern of this cost takes up to about 50 ms to compile and 100 ms to match against the longest topic name. */
export const maxPatternCost = 5000;
/** An optional or unbounded repetition keeps an additional alternative alive during matching. */
const branchCost = 4;
const unicodeClassCost = 200;
const foldedCodePointsPerUnit = 32;

const quoted = String.raw`\\Q.*?(?:\\E|$)`;
const escape = String.raw`\\[pPx]\{[^}]*\}|\\.`;
const characterClass = String.raw`\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]])*\]?`;
const flags = String.raw`\(\?[a-zA-Z-]*\)`;
const repeat = String.raw`\{(\d+)(,\d*)?\}`;
const tokens = new RegExp([quoted, escape, characterClass, flags, String.raw`\(\?:?`, repeat, '.'].join('|'), 'gsu');

/**
 * Returns the estimated cost of a pattern. The estimate is meaningless for an invalid pattern, but that is harmless
 * because the parser rejects such a pattern early.
 */
export function patternCost(pattern: string): number {
  // In a character class, `-[:` is ambiguous: the `[` can end a range or start a named class. Reject the pattern
  // instead of guessing where the class ends.
  if (pattern.includes('-[:')) return Infinity;
  return expandedSize(pattern) + classCost(pattern);
}

/** Returns the size of the pattern with its counted repetitions expanded. */
function expandedSize(pattern: string): number {
  const outer: number[] = [];
  let sum = 0;
  /** The size of the expression that a following repetition applies to. */
  let last = 0;
  for (const [token, min, max] of pattern.matchAll(tokens)) {
    if (min !== undefined) {
      const times = Math.max(1, Number(min), Number(max?.slice(1) ?? 0));
      const repeated = last * times + branchCost * (max === ',' ? 1 : times - Number(min));
      sum += repeated - last;
      last = repeated;
    } else if (token === ')') {
      last = sum + 1;
      sum = last + (outer.pop() ?? 0);
    } else if (token.startsWith('(')) {
      // Flags such as `(?i)` are not an expression, so a repetition that follows them applies to the expression before
      // the flags.
      if (token.endsWith(')')) continue;
      outer.push(sum);
      sum = last = 0;
    } else if (token.startsWith('\\Q')) {
      sum += token.length;
      last = Math.max(last, 1);
    } else if ('*+?'.includes(token)) {
      sum += branchCost;
      last += branchCost;
    } else {
      sum += last = 1;
    }
  }
  return outer.reduce((all, size) => all + size, sum);
}

/** Returns the cost of building the character classes, which does not depend on repetitions. */
function classCost(pattern: string): number {
  let cost = (pattern.match(/\\p/gi)?.length ?? 0) * unicodeClassCost;
  if (!/\(\?[a-zA-Z-]*i/.test(pattern)) return cost;
  for (const [, hex, literal] of pattern.matchAll(/-(?:\\x\{([0-9a-fA-F]+)|\\?(\P{ASCII})|\\[0-7x])/gu)) {
    const rangeEnd = hex === undefined ? (literal?.codePointAt(0) ?? 0o777) : parseInt(hex, 16);
    cost += Math.ceil(rangeEnd / foldedCodePointsPerUnit);
  }
  return cost;
}
