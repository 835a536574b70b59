/** Formats Stryker's JSON report as one line for each undetected mutant, and a score for each file. */
interface Position {
  readonly line: number;
  readonly column: number;
}

interface Mutant {
  readonly status: string;
  readonly replacement: string;
  /** Lines and columns start at 1, and the end is exclusive. */
  readonly location: { readonly start: Position; readonly end: Position };
}

export interface MutationReport {
  readonly files: Record<string, { readonly source: string; readonly mutants: readonly Mutant[] }>;
}

/** The statuses of the undetected mutants, each with its note in the report. */
const survivorNotes: Readonly<Record<string, string>> = {
  Survived: '',
  NoCoverage: '  (not covered)',
  RuntimeError: '  (the test runner failed)',
};

const isDetected = ({ status }: Mutant): boolean => status === 'Killed' || status === 'Timeout';
const isSurvivor = ({ status }: Mutant): boolean => Object.hasOwn(survivorNotes, status);

export function formatReport(report: MutationReport): string {
  const files = Object.entries(report.files).sort(([a], [b]) => a.localeCompare(b));
  const survivors = files.flatMap(([file, { source, mutants }]) =>
    mutants
      .filter(isSurvivor)
      .sort((a, b) => a.location.start.line - b.location.start.line)
      .map((mutant) => formatSurvivor(file, source, mutant)),
  );
  const scores = files.map(([file, { mutants }]) => formatScore(file, mutants));
  const all = files.flatMap(([, { mutants }]) => mutants);
  return [...survivors, '', ' Score    Detected  File', ...scores, formatScore('total', all)].join('\n');
}

function formatSurvivor(file: string, source: string, { location, replacement, status }: Mutant): string {
  const { start, end } = location;
  const lines = source.split('\n').slice(start.line - 1, end.line);
  const lastLine = (lines.pop() ?? '').slice(0, end.column - 1);
  const original = [...lines, lastLine].join('\n').slice(start.column - 1);
  const note = survivorNotes[status] ?? '';
  return `${file}:${start.line}:${start.column}  ${abbreviate(original)}  ->  ${abbreviate(replacement)}${note}`;
}

function abbreviate(code: string): string {
  const line = code.replaceAll(/\s+/g, ' ');
  return line.length > 80 ? `${line.slice(0, 77)}...` : line;
}

function formatScore(name: string, mutants: readonly Mutant[]): string {
  const detected = mutants.filter(isDetected).length;
  const total = detected + mutants.filter(isSurvivor).length;
  const score = total === 0 ? '-' : `${((100 * detected) / total).toFixed(1)}%`;
  return `${score.padStart(6)}${`${detected}/${total}`.padStart(12)}  ${name}`;
}
