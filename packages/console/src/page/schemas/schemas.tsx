/** The schemas page and the schemas tab of a topic, which list subjects. */
import { countText } from '@tidelog/base/format';
import { shellWord } from '@tidelog/base/shell-word';
import type { JSX } from 'preact';
import type { SubjectPage } from '../../api/schemas.ts';
import { linkTo, replaceQuery, type Route } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { DebouncedInput } from '../components/debounced-input.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { useResource } from '../data/use-resource.ts';
import { useRegistration } from './register-schema.tsx';
import { Subject } from './subject.tsx';

export function Schemas({ route }: { route: Route }): JSX.Element {
  const [section, name] = route.parts;
  const registration = useRegistration('New schema', { subject: section === 'topics' ? `${name}-value` : '' });
  if (section === 'topics') {
    return (
      <>
        <div class="tools">{registration.button}</div>
        {registration.form}
        <Subjects query={{ topic: name ?? '' }} />
      </>
    );
  }
  if (name !== undefined) return <Subject key={name} route={route} name={name} />;
  const id = route.query.get('id');
  const search = route.query.get('search') ?? '';
  return (
    <>
      <header class="bar">
        <h1>{id === null ? 'Schemas' : `Subjects with schema ID ${id}`}</h1>
        <DebouncedInput
          label="Search subjects"
          value={search}
          onChange={(text) => replaceQuery(route, { search: text })}
        />
        {registration.button}
      </header>
      {registration.form}
      <Subjects query={{ search, ...(id !== null && { id }) }} />
    </>
  );
}

function Subjects({ query }: { query: { search?: string; topic?: string; id?: string } }): JSX.Element {
  const page = useResource<SubjectPage>(`/subjects?${new URLSearchParams(query)}`, { everyMs: 15_000, keepsOld: true });
  if (page.problem?.title === 'SCHEMA_REGISTRY_DISABLED') return <Empty title={page.problem.detail} />;
  return (
    <Loaded resource={page}>
      {({ subjects, more }) => {
        if (subjects.length === 0 && query.search) return <Empty title={`No subjects match "${query.search}".`} />;
        if (subjects.length === 0 && query.id)
          return <Empty title="The versions with this ID are deleted or hidden by ACLs." />;
        if (subjects.length === 0) {
          const title = "No schemas yet. A producer's serializer registers its schema, or you can run:";
          return (
            <Empty
              title={title}
              command={`tidelog schemas register ${shellWord(`${query.topic ?? 'orders'}-value`)} schema.avsc`}
            />
          );
        }
        return (
          <>
            <table class="stacked">
              <thead>
                <tr>
                  <th class="half">Subject</th>
                  <th>Format</th>
                  <th>{query.id ? 'Version' : 'Latest version'}</th>
                  <th>Schema ID</th>
                  <th>Compatibility</th>
                </tr>
              </thead>
              <tbody>
                {subjects.map(({ subject, schemaType, version, id, compatibility }) => (
                  <tr key={`${subject} ${version}`}>
                    <td class="name">
                      <a href={linkTo(['schemas', subject], { version: query.id && String(version) })}>{subject}</a>
                    </td>
                    <td data-label="Format">{schemaType}</td>
                    <td data-label="Version">{version}</td>
                    <td data-label="Schema ID">{id}</td>
                    <td data-label="Compatibility">{compatibility}</td>
                  </tr>
                ))}
              </tbody>
            </table>
            {more > 0 && <p class="quiet after">{countText(more)} more not shown: use the search.</p>}
            <CommandFooter text="tidelog schemas list" />
          </>
        );
      }}
    </Loaded>
  );
}
