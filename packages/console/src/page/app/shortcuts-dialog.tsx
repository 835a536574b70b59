import type { JSX } from 'preact';
import { Modal } from '../components/modal.tsx';
import { sections } from './sections.ts';

const keys: readonly (readonly [string, string])[] = [
  ['/', 'Search'],
  ...sections.map(({ key, title }) => [`g ${key}`, `Go to ${title.toLowerCase()}`] as const),
  ['\u2191 \u2193', 'Select the previous or next record'],
  ['Enter', 'Expand or collapse a record'],
  ['?', 'Show keyboard shortcuts'],
];

export function ShortcutsDialog({ isOpen, onClose }: { isOpen: boolean; onClose: () => void }): JSX.Element {
  return (
    <Modal title="Keyboard shortcuts" isOpen={isOpen} onClose={onClose}>
      <dl class="keys">
        {keys.map(([key, action]) => (
          <div key={key}>
            <dt>
              {key.split(' ').map((one) => (
                <kbd key={one}>{one}</kbd>
              ))}
            </dt>
            <dd>{action}</dd>
          </div>
        ))}
      </dl>
    </Modal>
  );
}
