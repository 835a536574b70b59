/** A modal dialog. Escape closes it and returns the focus to the previous element. */
import { Dialog } from '@base-ui/react/dialog';
import type { ComponentChildren, JSX } from 'preact';
import { useRef } from 'preact/hooks';

interface ModalProps {
  readonly title: string;
  readonly isOpen: boolean;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
  /** Hides the title visually but keeps it for screen readers. */
  readonly isBare?: boolean;
  /** Focuses the dialog itself, because focusing a control below a long text would scroll past the title. */
  readonly startsWithText?: boolean;
}

export function Modal({ title, isOpen, onClose, children, isBare = false, startsWithText }: ModalProps): JSX.Element {
  const popup = useRef<HTMLDivElement>(null);
  return (
    <Dialog.Root open={isOpen} onOpenChange={(open) => open || onClose()}>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup
          ref={popup}
          initialFocus={startsWithText ? popup : undefined}
          className={isBare ? 'window bare' : 'window'}
        >
          <Dialog.Title className={isBare ? 'unseen' : ''}>{title}</Dialog.Title>
          {children}
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}
