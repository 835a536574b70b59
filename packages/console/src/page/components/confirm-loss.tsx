/** The dialog in which the user confirms a setting that can delete existing data. */
import type { JSX } from 'preact';
import { Modal } from './modal.tsx';

export interface Loss {
  /** The name of the setting. */
  readonly name: string;
  readonly items: 'records' | 'jobs';
  /** The dialog is open while there are warnings. */
  readonly warnings: readonly string[];
}

interface ConfirmLossProps extends Loss {
  readonly onConfirm: () => void;
  readonly onCancel: () => void;
}

export function ConfirmLoss({ name, items, warnings, onConfirm, onCancel }: ConfirmLossProps): JSX.Element {
  return (
    <Modal
      title={`Changing ${name} can delete ${items}`}
      isOpen={warnings.length > 0}
      onClose={onCancel}
      startsWithText
    >
      <div class="stack">
        {warnings.map((warning) => (
          <p key={warning} class="note">
            {warning}
          </p>
        ))}
        <p>Reverting the setting does not restore deleted {items}.</p>
        {/* The first control in the tab order must not be the destructive one. */}
        <div class="fields">
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
          <button type="button" class="danger solid" onClick={onConfirm}>
            Save and delete {items}
          </button>
        </div>
      </div>
    </Modal>
  );
}
