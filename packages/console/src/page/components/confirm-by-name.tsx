/** A confirmation dialog for irreversible actions. The user must type the resource's name. */
import type { ComponentChildren, JSX } from 'preact';
import { ActionForm, type Change } from './action-dialog.tsx';
import { Field } from './field.tsx';
import { ModalButton } from './modal-button.tsx';

interface ConfirmProps {
  /** The label of the action, such as `Delete topic`. */
  readonly label: string;
  readonly name: string;
  /** Undefined while the dialog is loading what the action deletes. */
  readonly change: Change | undefined;
  readonly onDone: () => void;
  /** An explanation of what the action deletes. */
  readonly children: ComponentChildren;
}

export function ConfirmByName(props: ConfirmProps): JSX.Element {
  return (
    <ModalButton class="danger" label={props.label} title={`${props.label} ${props.name}?`}>
      {(close) => <ConfirmByNameForm {...props} close={close} />}
    </ModalButton>
  );
}

export function ConfirmByNameForm({
  label,
  name,
  change,
  children,
  ...callbacks
}: ConfirmProps & { close: () => void }): JSX.Element {
  return (
    <ActionForm
      {...callbacks}
      kind="danger"
      submitLabel={label}
      change={(field) => (field('name') === name ? change : undefined)}
    >
      {children}
      <Field label="Type the name to confirm" name="name" placeholder={name} />
    </ActionForm>
  );
}
