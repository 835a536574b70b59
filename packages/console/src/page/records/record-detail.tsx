/** Shows a record's key, value and headers, with the actions that copy, download and resend it. */
import { Check, Copy, Download } from 'lucide-preact';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Payload, RecordPart, RecordView } from '../../api/records.ts';
import { bytesText } from '../../core/format.ts';
import { jsonTree, type JsonTree } from '../../core/json-tree.ts';
import { bestForm, hexText, isTruncated, lineOf, textOf, type Form } from '../../core/payload-text.ts';
import { recordLine } from '../../core/record-export.ts';
import { linkTo } from '../app/route.ts';
import { ModalButton } from '../components/modal-button.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { useCopy } from '../components/use-copy.ts';
import { pathOf, request } from '../data/api-client.ts';
import { saveFile } from '../data/save-file.ts';
import { useAction } from '../data/use-action.ts';
import { letterOf, ReplayForm } from './replay.tsx';
import { linkToRecord, ResendRecord } from './resend-record.tsx';

/** A JSON payload below this size is initially fully expanded. */
const smallBytes = 2000;

const forms: readonly Form[] = ['json', 'text', 'hex'];

export function RecordDetail({ topic, record }: { topic: string; record: RecordView }): JSX.Element {
  const { partition, offset, timestamp, key, value, headers } = record;
  const source = { topic, partition, offset };
  return (
    <div class="record">
      <div class="fields">
        <p class="quiet grow">
          Partition {partition}, offset {offset}, {new Date(timestamp).toJSON() ?? `timestamp ${timestamp}`}
        </p>
        <CopyButton label="Copy record" text={() => recordLine(topic, record)} />
        <CopyButton label="Copy link" text={() => new URL(linkToRecord(source), location.href).href} />
        {letterOf(record) === undefined ? (
          <ResendRecord source={source} />
        ) : (
          <ModalButton class="small" label="Replay" title={`Replay dead letter ${partition}@${offset}`}>
            {(close) => <ReplayForm topic={topic} source={[record]} close={close} />}
          </ModalButton>
        )}
      </div>
      {value === null && <p>This record is a tombstone. In a compacted topic, it deletes its key.</p>}
      {value !== null && <Part of={{ ...source, part: 'value' }} payload={value} />}
      {key !== null && <Part of={{ ...source, part: 'key' }} payload={key} />}
      {headers.length > 0 && (
        <section>
          <h2>Headers</h2>
          <dl>
            {headers.map(([name, header], i) => (
              <div key={i}>
                <dt class="mono">{name}</dt>
                <dd class="mono">{header === null ? <i>null</i> : lineOf(header)}</dd>
              </div>
            ))}
          </dl>
          {record.omittedHeaders !== undefined && (
            <p class="quiet">{record.omittedHeaders} more headers are not shown.</p>
          )}
        </section>
      )}
    </div>
  );
}

function Part({ of, payload }: { of: RecordPart; payload: Payload }): JSX.Element {
  const [form, setForm] = useState(bestForm(payload));
  const download = useAction(async () => {
    const { topic, partition, offset, part } = of;
    const response = await request(pathOf('topics', topic, 'records', partition, offset, part));
    saveFile(`${topic}-${partition}-${offset}-${part}.${'text' in payload ? 'txt' : 'bin'}`, await response.blob());
  });
  const { decoded, decodeError, size } = payload;
  const name = of.part === 'key' ? 'Key' : 'Value';
  const tree = jsonTree(payload);
  const text = textOf(payload);
  const isPossible = { json: tree !== undefined, text: text !== undefined, hex: true };
  const isPartial = decoded === undefined || form === 'hex' ? isTruncated(payload) : decoded.isTruncated === true;
  const shown = (): string => (form === 'hex' ? hexText(payload) : (text ?? ''));
  return (
    <section>
      <header>
        <h2>{name}</h2>
        <span class="quiet">
          {bytesText(size)}
          {decoded !== undefined && `, ${decoded.format}`}
        </span>
        {decoded?.schemaId !== undefined && (
          <a href={linkTo(['schemas'], { id: String(decoded.schemaId) })}>Schema {decoded.schemaId}</a>
        )}
        <span class="choice" role="group" aria-label={`${name} format`}>
          {forms
            .filter((one) => isPossible[one])
            .map((one) => (
              <button key={one} type="button" aria-pressed={one === form} onClick={() => setForm(one)}>
                {one}
              </button>
            ))}
        </span>
        {!isPartial && <CopyButton label={`Copy ${of.part}`} text={shown} />}
        <button type="button" class="small" title="The original bytes" onClick={() => download.run(undefined)}>
          <Download size={12} /> Download {of.part}
        </button>
      </header>
      {download.problem !== undefined && <ProblemNote problem={download.problem} />}
      {decodeError !== undefined && <p class="note">{decodeError}</p>}
      <div class="payload" tabIndex={0} role="region" aria-label={name}>
        {form === 'json' && tree !== undefined ? (
          <JsonView tree={tree} openLevels={size < smallBytes ? 10 : 2} />
        ) : (
          <pre>{shown()}</pre>
        )}
      </div>
      {isPartial && (
        <p class="quiet">
          Truncated. Download the {of.part} to get all {bytesText(size)}.
        </p>
      )}
    </section>
  );
}

/** A button that copies the result of `text`, and confirms it briefly. */
function CopyButton({ label, text }: { label: string; text: () => string }): JSX.Element {
  const { isCopied, copy } = useCopy();
  return (
    <button type="button" class="small" onClick={() => copy(text())}>
      {isCopied ? <Check size={12} /> : <Copy size={12} />}
      {label}
      <span class="unseen" aria-live="polite">
        {isCopied && 'copied'}
      </span>
    </button>
  );
}

/** Limits the rendered entries, so that a huge array cannot freeze the page. */
const shownEntries = 200;

interface JsonViewProps {
  readonly tree: JsonTree;
  readonly name?: string;
  /** The number of levels that are initially expanded. */
  readonly openLevels: number;
}

export function JsonView({ tree, name, openLevels }: JsonViewProps): JSX.Element {
  const label = name !== undefined && <span class="quiet">{name}: </span>;
  if (tree.kind === 'text' || tree.kind === 'other') {
    return (
      <div class="leaf">
        {label}
        <span class={`json-${tree.kind}`}>{tree.kind === 'text' ? JSON.stringify(tree.text) : tree.text}</span>
      </div>
    );
  }
  const { kind, entries } = tree;
  if (entries.length === 0) {
    return (
      <div class="leaf">
        {label}
        {kind === 'list' ? '[]' : '{}'}
      </div>
    );
  }
  return (
    <details open={openLevels > 0}>
      <summary>
        {label}
        <span class="quiet">{kind === 'list' ? `[${entries.length}]` : `{${entries.length}}`}</span>
      </summary>
      {entries.slice(0, shownEntries).map(([key, value]) => (
        <JsonView key={key} tree={value} name={key} openLevels={openLevels - 1} />
      ))}
      {entries.length > shownEntries && (
        <p class="quiet">and {entries.length - shownEntries} more: switch to the text view</p>
      )}
    </details>
  );
}
