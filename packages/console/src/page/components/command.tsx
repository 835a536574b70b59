/** Shows the equivalent `tidelog` command for a view or action. Clicking it copies the command. */
import { addressText } from '@tidelog/base/format';
import type { ClusterView } from '@tidelog/operations/views';
import { Check, Copy } from 'lucide-preact';
import type { ComponentProps, JSX } from 'preact';
import { useResource } from '../data/use-resource.ts';
import { useCopy } from './use-copy.ts';

export function Command({ text: command }: { text: string }): JSX.Element {
  const { isCopied, copy } = useCopy();
  const text = `${command}${useBootstrapOption()}`;
  return (
    <button type="button" class="command" onClick={() => copy(text)} title="Copy this command">
      <code>{text}</code>
      {isCopied ? <Check size={14} /> : <Copy size={14} />}
      <span class="unseen" aria-live="polite">
        {isCopied ? 'copied' : 'copy'}
      </span>
    </button>
  );
}

/** Ends a view with its equivalent command. */
export function CommandFooter(props: ComponentProps<typeof Command>): JSX.Element {
  return (
    <footer>
      <Command {...props} />
    </footer>
  );
}

/** The CLI's default bootstrap server. */
const defaultBootstrap = 'localhost:9092';

/** Returns the `--bootstrap-server` option for this cluster, or an empty string if the CLI's default works. */
function useBootstrapOption(): string {
  const { data } = useResource<ClusterView>('/cluster', { everyMs: false });
  const first = data?.brokers.find(({ state }) => state === 'up');
  const bootstrap = first === undefined ? defaultBootstrap : addressText(first);
  return bootstrap === defaultBootstrap ? '' : ` --bootstrap-server ${bootstrap}`;
}
