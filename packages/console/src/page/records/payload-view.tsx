/** Shows a key or value of a record or a job as JSON, text or hex. */
import { bytesText } from '@tidelog/base/format';
import { Check, Copy } from 'lucide-preact';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Payload } from '../../api/records.ts';
import { jsonTree, type JsonTree } from '../../core/json-tree.ts';
import { bestForm, hexText, isTruncated, textOf, type Form } from '../../core/payload-text.ts';
import { linkTo } from '../app/route.ts';
import { useCopy } from '../components/use-copy.ts';

/** A JSON payload below this size is initially fully expanded. */
const smallBytes = 2000;

const forms: readonly Form[] = ['json', 'text', 'hex'];

interface PayloadViewProps {
  readonly name: 'Key' | 'Value';
  readonly payload: Payload;
  /** A sentence that explains how to get the rest of a truncated payload. */
  readonly whenTruncated: string;
  /** Further buttons for the heading. */
  readonly children?: ComponentChildren;
}

export function PayloadView({ name, payload, whenTruncated, children }: PayloadViewProps): JSX.Element {
  const [form, setForm] = useState(bestForm(payload));
  const { decoded, decodeError, size } = payload;
  const tree = jsonTree(payload);
  const text = textOf(payload);
  const isPossible = { json: tree !== undefined, text: text !== undefined, hex: true };
  const isPartial = decoded === undefined || form === 'hex' ? isTruncated(payload) : decoded.isTruncated === true;
  const shown = (): string => (form === 'hex' ? hexText(payload) : (text ?? ''));
  return (
    <section class="payload-view">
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
        {!isPartial && <CopyButton label={`Copy ${name.toLowerCase()}`} text={shown} />}
        {children}
      </header>
      {decodeError !== undefined && <p class="note">{decodeError}</p>}
      <div class="payload" tabIndex={0} role="group" aria-label={name}>
        {form === 'json' && tree !== undefined ? (
          <JsonView tree={tree} openLevels={size < smallBytes ? 10 : 2} />
        ) : (
          <pre>{shown()}</pre>
        )}
      </div>
      {isPartial && <p class="quiet">Truncated. {whenTruncated}</p>}
    </section>
  );
}

/** A button that copies the result of `text`, and confirms it briefly. */
export function CopyButton({ label, text }: { label: string; text: () => string }): JSX.Element {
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

function JsonView({ tree, name, openLevels }: JsonViewProps): JSX.Element {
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
