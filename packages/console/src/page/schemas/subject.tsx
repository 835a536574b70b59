/** The page of one subject: the text of a version, or its difference from another version. */
import { shellWord } from '@tidelog/base/shell-word';
import { structuredPatch } from 'diff';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { SubjectView } from '../../api/schemas.ts';
import { schemaText } from '../../core/schema-text.ts';
import { linkTo, replaceQuery, type Route } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource, type Resource } from '../data/use-resource.ts';
import { useRegistration } from './register-schema.tsx';

/** The limits bound the time for which a comparison blocks the page, and the lines that it renders. */
const diffOptions = { context: 8, maxEditLength: 1000, timeout: 2000 };

function useVersion(subject: string, version: string | null): Resource<SubjectView> {
  const query = version === null ? '' : `?version=${encodeURIComponent(version)}`;
  return useResource(pathOf('subjects', subject) + query, { everyMs: 15_000, keepsOld: true });
}

export function Subject({ route, name }: { route: Route; name: string }): JSX.Element {
  const resource = useVersion(name, route.query.get('version'));
  const base = route.query.get('compare');
  const registration = useRegistration('New version', { subject: name, base: resource.data });
  const select = (label: string, key: string, none: string, versions: readonly number[]): JSX.Element => (
    <select
      aria-label={label}
      value={route.query.get(key) ?? ''}
      onChange={({ currentTarget }) => replaceQuery(route, { [key]: currentTarget.value })}
    >
      <option value="">{none}</option>
      {versions.toReversed().map((version) => (
        <option key={version} value={version}>{`${label} ${version}`}</option>
      ))}
    </select>
  );
  return (
    <>
      <header class="bar spread">
        <h1>
          <a href={linkTo(['schemas'])}>Schemas</a> <span class="mono">{name}</span>
        </h1>
        {resource.data !== undefined && registration.button}
      </header>
      {registration.form}
      <Loaded resource={resource}>
        {(view) => (
          <>
            <div class="tools">
              {select('Version', 'version', 'Latest version', view.versions)}
              {select('Compare with version', 'compare', 'No comparison', view.versions)}
              <span class="quiet">
                Version {view.version}, schema ID {view.id}, {view.schemaType}, compatibility {view.compatibility}
              </span>
            </div>
            {view.references.map(({ name: alias, subject, version }) => (
              <p key={alias} class="before schema-reference">
                References <span class="mono">{alias}</span> in{' '}
                <a
                  href={linkTo(['schemas', subject], { version: String(version) })}
                >{`${subject}, version ${version}`}</a>
              </p>
            ))}
            {base === null ? (
              <pre class="payload schema">{schemaText(view)}</pre>
            ) : (
              <Difference view={view} base={base} />
            )}
            <CommandFooter text={`tidelog schemas get ${shellWord(name)} ${view.version}`} />
          </>
        )}
      </Loaded>
    </>
  );
}

function comparedText(view: SubjectView): string {
  const references = view.references.map((one) => `References ${one.name} in ${one.subject}, version ${one.version}\n`);
  return `${references.join('')}${schemaText(view).trimEnd()}\n`;
}

function Difference({ view, base }: { view: SubjectView; base: string }): JSX.Element {
  const old = useVersion(view.subject, base);
  const patch = useMemo(
    () => old.data && structuredPatch('', '', comparedText(old.data), comparedText(view), '', '', diffOptions),
    [old.data, view],
  );
  return (
    <Loaded resource={old}>
      {({ version }) => {
        if (patch === undefined)
          return <Empty title="These versions differ too much to compare. View them one by one." />;
        if (patch.hunks.length === 0) return <Empty title="These versions have the same text and references." />;
        return (
          <pre class="payload schema">
            <div class="quiet">{`--- version ${version}\n+++ version ${view.version}`}</div>
            {patch.hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
              <div class="quiet">{`@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`}</div>,
              ...lines.map((line) => {
                if (line[0] === '+') return <ins>{line}</ins>;
                return line[0] === '-' ? <del>{line}</del> : <div>{line}</div>;
              }),
            ])}
          </pre>
        );
      }}
    </Loaded>
  );
}
