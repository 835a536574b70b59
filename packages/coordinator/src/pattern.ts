/**
 * Compiles client-supplied regexes with RE2. The time for one match is proportional to the pattern size times the text
 * length, so both are limited. Callers must limit the number of matches per event loop iteration.
 */
import { RE2JS } from 're2js';
import { maxPatternCost, patternCost } from './group/core/consumer/pattern-size.ts';

const maxLength = 4096;
const maxTopicNameLength = 249;

export interface Pattern {
  /** The maximum length of a text that may be matched. It is always at least the maximum length of a topic name. */
  readonly maxTextLength: number;
  /** Returns true if the pattern matches the whole text. */
  matches(text: string): boolean;
  /** Frees the matcher, whose cache can grow to 8 MiB. The next match compiles the pattern again. */
  trim(): void;
}

/** Returns the compiled regex, or undefined if the pattern is invalid or too expensive. */
export function compilePattern(pattern: string): Pattern | undefined {
  const cost = pattern.length > maxLength ? Infinity : patternCost(pattern);
  // The cost is NaN if a repetition count overflows.
  if (!(cost <= maxPatternCost)) return undefined;
  try {
    let compiled: RE2JS | undefined = RE2JS.compile(pattern);
    return {
      maxTextLength: (maxTopicNameLength * maxPatternCost) / Math.max(cost, 1),
      matches: (text) => (compiled ??= RE2JS.compile(pattern)).matches(text),
      trim: () => void (compiled = undefined),
    };
  } catch {
    return undefined;
  }
}
