/** Prints the findings of the health model. */
import { abridged, type Finding } from '@tidelog/operations';
import { printLines } from '../support/escaped-console.ts';

const labels = { error: 'Error', unknown: 'Unknown', warning: 'Warning', info: 'Note' } as const;
const shownPerCause = 5;

export function printFindings(findings: readonly Finding[]): void {
  for (const { cause, severity, problem, remedy } of abridged(findings, shownPerCause)) {
    printLines(['', `${labels[severity]}: ${problem} [${cause}]`, `  ${remedy}`]);
  }
}
