/** Displays the findings of the health model. */
import { countOf } from '@tidelog/base/format';
import type { Finding } from '@tidelog/operations/views';
import type { ComponentChildren, JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { State } from '../components/state.tsx';
import { useResource } from '../data/use-resource.ts';
import { toneOf } from '../overview/verdict.ts';
import { FindingsContext } from './use-findings.ts';

/** The overview and the broker pages list the findings themselves. */
const sectionsWithoutBanner = ['', 'brokers'];

/** Provides the findings to a view, and shows the most severe error above it. */
export function WithFindings({ section, children }: { section: string; children: ComponentChildren }): JSX.Element {
  const { data, problem } = useResource<Finding[]>('/findings');
  const findings = problem === undefined ? data : undefined;
  const [first, ...others] = findings?.filter(({ severity }) => severity === 'error') ?? [];
  return (
    <FindingsContext.Provider value={findings}>
      {first !== undefined && !sectionsWithoutBanner.includes(section) && (
        <div class="note bad" role="status">
          <p>
            {first.problem}{' '}
            <a href={linkTo([])}>Show the fix{others.length > 0 && ` and ${countOf(others.length, 'other error')}`}</a>
          </p>
        </div>
      )}
      {children}
    </FindingsContext.Provider>
  );
}

export function Findings({ findings = [] }: { findings: readonly Finding[] | undefined }): JSX.Element | null {
  if (findings.length === 0) return null;
  return (
    <ul class="findings" aria-label="Findings">
      {findings.map((found, index) => (
        <li key={`${found.cause} ${index}`}>
          <State tone={toneOf(found)}>{found.problem}</State>
          <p class="quiet">{found.remedy}</p>
        </li>
      ))}
    </ul>
  );
}
