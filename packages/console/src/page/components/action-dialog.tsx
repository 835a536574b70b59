/** A button that opens a dialog, in which the user confirms a change or fills in a form for it. */
import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { fetchJson, type ApiRequest } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';
import { Command } from './command.tsx';
import { ConfirmLoss, type Loss } from './confirm-loss.tsx';
import { Modal } from './modal.tsx';
import { ProblemNote } from './problem-note.tsx';

export interface Change extends Pick<ApiRequest, 'body'> {
  readonly method: NonNullable<ApiRequest['method']>;
  readonly path: string;
  /** The equivalent `tidelog` command. */
  readonly command?: string | undefined;
  /** If it has warnings, the change needs a second confirmation. */
  readonly loss?: Loss;
}

/** Returns the text of a form field, or an empty string. */
export type Fields = (name: string) => string;

interface ActionDialogProps {
  readonly label: string;
  /** The title of the dialog. It is also the accessible name of the button, so it must start with the label. */
  readonly title?: string;
  readonly submitLabel: string;
  /** `danger` and `row` are small buttons for table rows. */
  readonly kind: 'primary' | 'plain' | 'row' | 'danger';
  /** Returns the change for the current field values, or undefined while they are incomplete. */
  readonly change: (field: Fields) => Change | undefined;
  readonly children: ComponentChildren | ((field: Fields) => ComponentChildren);
}

const buttonClasses = { primary: 'primary', plain: '', row: 'small', danger: 'small danger' };

export function ActionDialog(props: ActionDialogProps): JSX.Element {
  const { label, title = label, kind } = props;
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  return (
    <>
      <button type="button" class={buttonClasses[kind]} aria-label={title} onClick={() => setOpen(true)}>
        {label}
      </button>
      <Modal title={title} isOpen={isOpen} onClose={close}>
        {isOpen && <ActionForm {...props} close={close} />}
      </Modal>
    </>
  );
}

interface ActionFormProps extends Omit<ActionDialogProps, 'label' | 'title'> {
  readonly close: () => void;
}

export function ActionForm({ submitLabel, kind, change, children, close }: ActionFormProps): JSX.Element {
  const [values, setValues] = useState(() => new FormData());
  const [unconfirmed, setUnconfirmed] = useState<Change>();
  const form = useRef<HTMLFormElement>(null);
  // Read the form after every render, because one field can add or remove others.
  const read = (): void => {
    const next = new FormData(form.current ?? undefined);
    if (JSON.stringify([...next]) !== JSON.stringify([...values])) setValues(next);
  };
  useLayoutEffect(read);
  const action = useAction(({ path, method, body }: Change) => fetchJson(path, { method, body }), close);
  const field: Fields = (name) => {
    const value = values.get(name);
    return typeof value === 'string' ? value : '';
  };
  const current = change(field);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (current === undefined) return;
    const warnings = current.loss?.warnings ?? [];
    if (warnings.length > 0) setUnconfirmed(current);
    else action.run(current);
  };
  const dismiss = (): void => setUnconfirmed(undefined);
  const confirm = (confirmed: Change): void => {
    dismiss();
    action.run(confirmed);
  };
  const cancel = (
    <button type="button" onClick={close}>
      Close
    </button>
  );
  return (
    <form ref={form} class="stack" onInput={read} onSubmit={submit}>
      {typeof children === 'function' ? children(field) : children}
      {action.problem !== undefined && <ProblemNote problem={action.problem} />}
      {/* The dialog focuses its first control, which must not be a destructive one. */}
      <div class="fields">
        {kind === 'danger' && cancel}
        <button
          class={kind === 'danger' ? 'danger solid' : 'primary'}
          disabled={current === undefined || action.isRunning}
        >
          {submitLabel}
        </button>
        {kind !== 'danger' && cancel}
      </div>
      {current?.command !== undefined && <Command text={current.command} />}
      {unconfirmed?.loss !== undefined && (
        <ConfirmLoss {...unconfirmed.loss} onConfirm={() => confirm(unconfirmed)} onCancel={dismiss} />
      )}
    </form>
  );
}
