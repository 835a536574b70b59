/** Compiles client-supplied regexes with RE2, which matches in linear time. Size limits bound the compile time. */
import { RE2JS } from 're2js';
import { isSmallPattern } from './group/core/consumer/pattern-size.ts';

const maxLength = 4096;

/** Returns the compiled regex, or undefined if the pattern is invalid or too large. */
export function compilePattern(pattern: string): RE2JS | undefined {
  if (pattern.length > maxLength || !isSmallPattern(pattern)) return undefined;
  try {
    return RE2JS.compile(pattern);
  } catch {
    return undefined;
  }
}
