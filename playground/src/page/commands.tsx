import { useCopy } from '@tidelog/console/components';
import { Check, Copy } from 'lucide-preact';
import type { JSX } from 'preact';

/** The shell commands at the end of a lesson. */
export function Commands({ lines }: { lines: readonly string[] }): JSX.Element {
  const { isCopied, copy } = useCopy();
  // An interactive zsh does not accept comments.
  const commands = lines.filter((line) => !line.startsWith('#'));
  return (
    <div class="commands">
      <div class="row">
        <h2>
          In your clone, after <code>npm start</code>
        </h2>
        <button type="button" class="small" onClick={() => copy(commands.join('\n'))}>
          {isCopied ? <Check size={13} /> : <Copy size={13} />}
          {isCopied ? 'Copied' : 'Copy'}
        </button>
      </div>
      <pre>
        {lines.map((line, i) => (
          <code key={i} class={commands.includes(line) ? 'prompt' : 'quiet'}>
            {line}
          </code>
        ))}
      </pre>
    </div>
  );
}
