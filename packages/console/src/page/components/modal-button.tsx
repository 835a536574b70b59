import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Modal } from './modal.tsx';

interface ModalButtonProps {
  readonly label: string;
  readonly title: string;
  readonly class: string;
  /** Keeps an open dialog, which can show the result of the action that has made the button obsolete. */
  readonly isHidden?: boolean;
  readonly children: (close: () => void) => ComponentChildren;
}

/** A button that opens a dialog. The content is mounted each time that the dialog opens. */
export function ModalButton({ label, title, isHidden = false, children, ...style }: ModalButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  return (
    <>
      {!isHidden && (
        <button type="button" {...style} onClick={() => setOpen(true)}>
          {label}
        </button>
      )}
      <Modal title={title} isOpen={isOpen} onClose={close}>
        {isOpen && children(close)}
      </Modal>
    </>
  );
}
