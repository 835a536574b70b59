/** Finds the words of the glossary in a text: documentation, source code with its comments, or configuration. */
import { glossary } from './glossary.ts';

export interface TermUse {
  /** Starts at 1. */
  readonly line: number;
  readonly found: string;
  readonly use: string;
}

/** The space between two words, which may be a line break followed by a comment marker. */
const gap = String.raw`(?:\s+(?:(?:\*|//|#)\s+)?)`;

const patterns = glossary.map(({ avoid, use }) => ({
  pattern: new RegExp(String.raw`\b(?:${avoid.replaceAll(/ (?![^[]*\])/g, gap)})\b`, 'gi'),
  use,
}));

/** A line with this marker is exempt, for example because it quotes the output of another program. */
const exemption = 'terminology: allow';

/** Returns every use of a word to avoid, in line order. */
export function findTerms(text: string): TermUse[] {
  const lines = text.split('\n');
  const uses: TermUse[] = [];
  for (const { pattern, use } of patterns) {
    for (const match of text.matchAll(pattern)) {
      const line = text.slice(0, match.index).split('\n').length;
      if (lines[line - 1]?.includes(exemption) === true) continue;
      uses.push({ line, found: match[0].replaceAll(new RegExp(gap, 'g'), ' '), use });
    }
  }
  return uses.toSorted((a, b) => a.line - b.line);
}
