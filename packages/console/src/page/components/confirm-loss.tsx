/** The dialog in which the user confirms a change that can lose data. */
import type { JSX } from 'preact';
import { Modal } from './modal.tsx';

export interface Loss {
  readonly title: string;
  readonly consequence: string;
  readonly confirmLabel: string;
  /** The dialog is open while there are warnings. */
  readonly warnings: readonly string[];
}

export function settingLoss(name: string, items: 'records' | 'jobs', warnings: readonly string[]): Loss {
  const consequence = `Reverting the setting does not restore deleted ${items}.`;
  return {
    title: `Changing ${name} can delete ${items}`,
    consequence,
    confirmLabel: `Save and delete ${items}`,
    warnings,
  };
}

interface ConfirmLossProps extends Loss {
  readonly onConfirm: () => void;
  readonly onCancel: () => void;
}

export function ConfirmLoss({
  title,
  consequence,
  confirmLabel,
  warnings,
  onConfirm,
  onCancel,
}: ConfirmLossProps): JSX.Element {
  return (
    <Modal title={title} isOpen={warnings.length > 0} onClose={onCancel} startsWithText>
      <div class="stack">
        {warnings.map((warning) => (
          <p key={warning} class="note">
            {warning}
          </p>
        ))}
        <p>{consequence}</p>
        {/* The first control in the tab order must not be the destructive one. */}
        <div class="fields">
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
          <button type="button" class="danger solid" onClick={onConfirm}>
            {confirmLabel}
          </button>
        </div>
      </div>
    </Modal>
  );
}
