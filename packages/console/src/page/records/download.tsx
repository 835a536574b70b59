/** The dialog that downloads all records of a selection, in a file from which `tidelog produce` restores them. */
import { countOf } from '@tidelog/base/format';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import type { ExportPage, ExportQuery } from '../../api/records.ts';
import { Command } from '../components/command.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { fetchJson, pathOf, problemOf, ProblemError } from '../data/api-client.ts';
import { saveFile } from '../data/save-file.ts';

const throttledPauseMs = 1000;

/** Yields every page of an export. It waits while the user is over a quota, which a large export easily exceeds. */
export async function* exportPages(
  topic: string,
  query: ExportQuery,
  signal?: AbortSignal,
): AsyncGenerator<ExportPage> {
  let cursor: string | undefined;
  for (;;) {
    const request = { method: 'POST', body: { ...query, cursor }, ...(signal && { signal }) } as const;
    const page = await fetchJson<ExportPage>(pathOf('topics', topic, 'export'), request).catch(
      async (error: unknown) => {
        if (!(error instanceof ProblemError) || error.problem.status !== 429) throw error;
        await new Promise((resolve) => window.setTimeout(resolve, throttledPauseMs));
      },
    );
    if (page === undefined) continue;
    yield page;
    cursor = page.cursor;
    if (cursor === undefined) return;
  }
}

export function Download({
  topic,
  query,
  close,
}: {
  topic: string;
  query: ExportQuery;
  close: () => void;
}): JSX.Element {
  const [progress, setProgress] = useState({ count: 0, unreadable: 0, isDone: false });
  const [problem, setProblem] = useState<Problem>();
  const file = `${topic}.jsonl`;
  useEffect(() => {
    const controller = new AbortController();
    const download = async (): Promise<void> => {
      // A browser can keep blobs on disk, unlike strings.
      const parts: Blob[] = [];
      for await (const { lines, count, unreadable } of exportPages(topic, query, controller.signal)) {
        parts.push(new Blob([lines]));
        setProgress((before) => ({
          count: before.count + count,
          unreadable: before.unreadable + unreadable,
          isDone: false,
        }));
      }
      saveFile(file, new Blob(parts));
      setProgress((before) => ({ ...before, isDone: true }));
    };
    download().catch((error: unknown) => setProblem(problemOf(error)));
    return () => controller.abort();
  }, []);
  const records = countOf(progress.count, 'record');
  const status = progress.isDone ? `Saved ${records} as ${file}.` : `Downloading. ${records} so far.`;
  return (
    <div class="stack">
      <p role="status">{problem === undefined ? status : 'Nothing was saved, because the file would be incomplete.'}</p>
      {problem !== undefined && <ProblemNote problem={problem} />}
      {progress.unreadable > 0 && (
        <p class="note">The file omits {countOf(progress.unreadable, 'record')} that the filter could not check.</p>
      )}
      <div class="fields">
        <button type="button" onClick={close}>
          {progress.isDone || problem !== undefined ? 'Close' : 'Cancel'}
        </button>
      </div>
      <p>The file has the original bytes in offset order, so records with a schema keep its ID. To restore them:</p>
      <Command text={`cat ${file} | tidelog produce TOPIC --json-lines --keep-partition`} />
    </div>
  );
}
