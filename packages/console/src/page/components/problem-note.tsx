/** Shows an error next to the control that caused it, with a button that copies the details for a bug report. */
import type { JSX } from 'preact';
import type { Problem } from '../../api/problem.ts';

export function ProblemNote({ problem: { title, status, detail } }: { problem: Problem }): JSX.Element {
  const report = `${title} (${status || 'no response'}): ${detail}\n${location.href}\n${new Date().toISOString()}`;
  return (
    <div class="note bad" role="alert">
      <p>{detail}</p>
      {title === 'STATE_CHANGED' && <p>To see the current state, close this form.</p>}
      <p class="quiet">
        <span class="mono">{title}</span>
        <button type="button" class="link" onClick={() => void navigator.clipboard.writeText(report)}>
          Copy error details
        </button>
      </p>
    </div>
  );
}
