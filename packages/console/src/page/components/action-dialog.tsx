/** A button that opens a dialog, in which the user confirms a change or fills in a form for it. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useChange, type ChangeRequest } from '../data/use-change.ts';
import { Command } from './command.tsx';
import { ConfirmLoss, type Loss } from './confirm-loss.tsx';
import { Form, useForm, type Fields } from './field.tsx';
import { ModalButton, useNotice } from './modal-button.tsx';
import { ProblemNote } from './problem-note.tsx';

export interface Change extends ChangeRequest {
  /** The equivalent `tidelog` command. */
  readonly command?: string | undefined;
  /** If it has warnings, the change needs a second confirmation. */
  readonly loss?: Loss;
}

interface ActionDialogProps<Outcome> {
  readonly label: string;
  /** The title of the dialog. It is also the accessible name of the button, so it must start with the label. */
  readonly title?: string;
  readonly submitLabel: string;
  /** `danger` and `row` are small buttons for table rows. */
  readonly kind: 'primary' | 'plain' | 'row' | 'danger';
  /** Returns the change for the current field values, or undefined while they are incomplete. */
  readonly change: (field: Fields) => Change | undefined;
  /** Returns the text that confirms a change whose effect the page may not show. */
  readonly doneText?: (outcome: Outcome) => string;
  readonly onDone?: ((outcome: Outcome) => void) | undefined;
  readonly children: ComponentChildren | ((field: Fields) => ComponentChildren);
}

const buttonClasses = { primary: 'primary', plain: '', row: 'small', danger: 'small danger' };

/** The dialog keeps the properties that it had at the click, so `change` describes the state that the user saw. */
export function ActionDialog<Outcome>(props: ActionDialogProps<Outcome>): JSX.Element {
  const { label, title = label, kind } = props;
  return (
    <ModalButton class={buttonClasses[kind]} aria-label={title} label={label} title={title}>
      {(close) => <ActionForm {...props} close={close} />}
    </ModalButton>
  );
}

interface ActionFormProps<Outcome> extends Omit<ActionDialogProps<Outcome>, 'label' | 'title'> {
  readonly close: () => void;
}

export function ActionForm<Outcome>(props: ActionFormProps<Outcome>): JSX.Element {
  const { submitLabel, kind, change, doneText, onDone, children, close } = props;
  const [unconfirmed, setUnconfirmed] = useState<Change>();
  const notify = useNotice();
  const form = useForm(change);
  const action = useChange((outcome: Outcome) => {
    close();
    if (doneText !== undefined) notify({ kind: 'done', text: doneText(outcome) });
    onDone?.(outcome);
  });
  const submit = (current: Change): void => {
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
    <button type="button" onClick={close} disabled={action.isRunning}>
      Close
    </button>
  );
  return (
    <Form state={form} class="stack" onSubmit={submit}>
      {typeof children === 'function' ? children(form.field) : children}
      {action.problem !== undefined && <ProblemNote problem={action.problem} />}
      {/* The dialog focuses its first control, which must not be a destructive one. */}
      <div class="fields">
        {kind === 'danger' && cancel}
        <button
          class={kind === 'danger' ? 'danger solid' : 'primary'}
          disabled={form.value === undefined || action.isRunning}
        >
          {submitLabel}
        </button>
        {kind !== 'danger' && cancel}
      </div>
      {form.value?.command !== undefined && <Command text={form.value.command} />}
      {unconfirmed?.loss !== undefined && (
        <ConfirmLoss {...unconfirmed.loss} onConfirm={() => confirm(unconfirmed)} onCancel={dismiss} />
      )}
    </Form>
  );
}

/** The content of a dialog whose action is impossible. */
export function Obstacle({ text, close }: { text: string; close: () => void }): JSX.Element {
  return (
    <div class="stack">
      <p>{text}</p>
      <div class="fields">
        <button type="button" onClick={close}>
          Close
        </button>
      </div>
    </div>
  );
}
