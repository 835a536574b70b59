/** Regular expressions that clients send: RE2's, which match in linear time, and none that takes long to compile. */
import { RE2JS } from 're2js';
import { isSmallPattern } from './group/core/consumer/pattern-size.ts';

const maxLength = 4096;

/** Undefined for a text that is no pattern, or one that is too large. */
export function compilePattern(pattern: string): RE2JS | undefined {
  if (pattern.length > maxLength || !isSmallPattern(pattern)) return undefined;
  try {
    return RE2JS.compile(pattern);
  } catch {
    return undefined;
  }
}
