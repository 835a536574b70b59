/** Shows a record's key, value and headers. The key and value can be viewed as JSON, text or hex. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Payload, RecordView } from '../../api/records.ts';
import { bytesText } from '../../core/format.ts';
import { jsonTree } from '../../core/json-tree.ts';
import { bestForm, hexText, lineOf, type Form } from '../../core/payload-text.ts';
import { JsonView } from './json-view.tsx';

/** A JSON payload below this size is initially fully expanded. */
const smallBytes = 2000;

const forms: readonly Form[] = ['json', 'text', 'hex'];

export function RecordDetail({ record }: { record: RecordView }): JSX.Element {
  const { partition, offset, timestamp, key, value, headers } = record;
  return (
    <div class="record">
      <p class="quiet">
        Partition {partition}, offset {offset}, {new Date(timestamp).toISOString()}
      </p>
      {value === null && <p>This record is a tombstone. In a compacted topic, it deletes its key.</p>}
      <Part name="Value" payload={value} />
      <Part name="Key" payload={key} />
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

function Part({ name, payload }: { name: string; payload: Payload | null }): JSX.Element | null {
  const [form, setForm] = useState(bestForm(payload));
  if (payload === null) return null;
  const tree = jsonTree(payload);
  const isPossible = { json: tree !== undefined, text: 'text' in payload, hex: true };
  return (
    <section>
      <header>
        <h2>{name}</h2>
        <span class="quiet">{bytesText(payload.size)}</span>
        <span class="choice" role="group" aria-label={`${name} format`}>
          {forms
            .filter((one) => isPossible[one])
            .map((one) => (
              <button key={one} type="button" aria-pressed={one === form} onClick={() => setForm(one)}>
                {one}
              </button>
            ))}
        </span>
      </header>
      <div class="payload" tabIndex={0} role="region" aria-label={name}>
        {form === 'json' && tree !== undefined && (
          <JsonView tree={tree} openLevels={payload.size < smallBytes ? 10 : 2} />
        )}
        {form === 'text' && 'text' in payload && <pre>{payload.text}</pre>}
        {form === 'hex' && <pre>{hexText(payload)}</pre>}
      </div>
      {isTruncated(payload) && <p class="quiet">Truncated. The full size is {bytesText(payload.size)}.</p>}
    </section>
  );
}

/**
 * Returns true if the API truncated the payload. For binary data, the comparison allows for base64 padding, which can
 * make the computed size up to two bytes too high.
 */
function isTruncated(payload: Payload): boolean {
  if ('text' in payload) return new TextEncoder().encode(payload.text).length < payload.size;
  return Math.floor(payload.base64.length * 0.75) < payload.size;
}
