/**
 * Dialogs that belong to the whole console instead of a view. Navigation, an ended session or a refresh that fails can
 * remove the view at any time, which must not end a running action or discard its result.
 */
import { createContext, type ComponentChildren, type JSX } from 'preact';
import { useContext, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Modal } from './modal.tsx';

interface Content {
  readonly title: string;
  readonly children: (close: () => void) => ComponentChildren;
}

interface Host {
  readonly open: (content: Content) => void;
  readonly pin: (isPinned: boolean) => void;
}

const HostContext = createContext<Host | undefined>(undefined);

/** Shows the dialog of a `ModalButton`. A change of `view` dismisses it, as Escape does. */
export function ModalHost({ view, children }: { view: string; children: ComponentChildren }): JSX.Element {
  const [content, setContent] = useState<Content>();
  const isPinned = useRef(false);
  const host = useMemo((): Host => ({ open: setContent, pin: (value) => void (isPinned.current = value) }), []);
  const close = (): void => setContent(undefined);
  const dismiss = (): void => {
    if (!isPinned.current) close();
  };
  useLayoutEffect(dismiss, [view]);
  return (
    <HostContext.Provider value={host}>
      {children}
      <Modal title={content?.title ?? ''} isOpen={content !== undefined} onClose={dismiss}>
        {content?.children(close)}
      </Modal>
    </HostContext.Provider>
  );
}

/** While the dialog is pinned, only its content can close it. */
export function usePinnedModal({ isPinned }: { readonly isPinned: boolean }): void {
  const host = useContext(HostContext);
  useLayoutEffect(() => {
    host?.pin(isPinned);
    return () => host?.pin(false);
  }, [isPinned]);
}

interface ModalButtonProps extends Content {
  readonly label: string;
  readonly class: string;
}

/** A button that opens a dialog. The content keeps the properties that it had at the click. */
export function ModalButton({ label, title, children, ...style }: ModalButtonProps): JSX.Element {
  const host = useContext(HostContext);
  return (
    <button type="button" {...style} onClick={() => host?.open({ title, children })}>
      {label}
    </button>
  );
}
