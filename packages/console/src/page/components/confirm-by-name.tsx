/** A confirmation dialog for irreversible actions. The user must type the resource's name. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Action } from '../data/use-action.ts';
import { Command } from './command.tsx';
import { Modal } from './modal.tsx';
import { ProblemNote } from './problem-note.tsx';

interface ConfirmProps {
  /** The label of the action, such as `Delete topic`. */
  readonly label: string;
  readonly name: string;
  readonly command: string;
  readonly action: Action<void, unknown>;
  /** The reason why the action is impossible. The dialog then shows only this. */
  readonly obstacle?: string | undefined;
  /** An explanation of what the action deletes. */
  readonly children: ComponentChildren;
}

export function ConfirmByName({ label, name, command, action, obstacle, children }: ConfirmProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const [typed, setTyped] = useState('');
  const close = (): void => {
    setOpen(false);
    setTyped('');
    action.reset();
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (typed === name) action.run();
  };
  return (
    <>
      <button type="button" class="danger" onClick={() => setOpen(true)}>
        {label}
      </button>
      <Modal title={`${label} ${name}?`} isOpen={isOpen} onClose={close}>
        {obstacle !== undefined ? (
          <div class="stack">
            <p>{obstacle}</p>
            <div class="fields">
              <button type="button" onClick={close}>
                Close
              </button>
            </div>
          </div>
        ) : (
          <form class="stack" onSubmit={submit}>
            <p>{children}</p>
            <label class="field">
              Type the name to confirm
              <input
                class="mono"
                value={typed}
                placeholder={name}
                autocomplete="off"
                spellcheck={false}
                onInput={({ currentTarget }) => setTyped(currentTarget.value)}
              />
            </label>
            {action.problem !== undefined && <ProblemNote problem={action.problem} />}
            <div class="fields">
              <button class="danger solid" disabled={typed !== name || action.isRunning}>
                {label}
              </button>
              <button type="button" onClick={close}>
                Cancel
              </button>
            </div>
            <Command text={command} />
          </form>
        )}
      </Modal>
    </>
  );
}
