/**
 * Dialogs that belong to the whole console instead of a view. Navigation, an ended session or a refresh that fails can
 * remove the view at any time, which must not discard typed text, end a running action or lose its result.
 */
import { createContext, type ComponentChildren, type JSX } from 'preact';
import { useContext, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ChangeScope } from '../data/change-scope.ts';
import { Modal } from './modal.tsx';

interface Content {
  readonly title: string;
  readonly children: (close: () => void) => ComponentChildren;
}

interface Host {
  readonly open: (content: Content) => void;
  /** Keeps the dialog open until the returned function is called. */
  readonly pin: () => () => void;
  readonly notify: (notice: Notice) => void;
}

/** The result of an action whose form is closed. */
interface Notice {
  readonly kind: 'done' | 'failed';
  readonly text: string;
}

const noticeMs = 8000;

const HostContext = createContext<Host | undefined>(undefined);
const IsInDialog = createContext(false);

/** Shows the dialog of a `ModalButton`. A change of `view` dismisses it, as Escape does. */
export function ModalHost({ view, children }: { view: string; children: ComponentChildren }): JSX.Element {
  const [content, setContent] = useState<Content>();
  const [notice, notify] = useState<Notice>();
  const pins = useRef(0);
  const host = useMemo((): Host => {
    const pin = (): (() => void) => {
      pins.current++;
      return () => void pins.current--;
    };
    return { open: setContent, pin, notify };
  }, []);
  useEffect(() => {
    if (notice?.kind !== 'done') return undefined;
    const timer = window.setTimeout(() => notify(undefined), noticeMs);
    return () => window.clearTimeout(timer);
  }, [notice]);
  const close = (): void => setContent(undefined);
  const dismiss = (): void => {
    if (pins.current === 0) close();
  };
  useLayoutEffect(dismiss, [view]);
  return (
    <HostContext.Provider value={host}>
      {children}
      <Modal title={content?.title ?? ''} isOpen={content !== undefined} onClose={dismiss}>
        <IsInDialog.Provider value>{content?.children(close)}</IsInDialog.Provider>
      </Modal>
      {notice !== undefined && (
        <p
          class={notice.kind === 'done' ? 'note notice good' : 'note notice bad'}
          role={notice.kind === 'done' ? 'status' : 'alert'}
        >
          <span>
            {notice.text}
            {notice.kind === 'failed' && (
              <button type="button" class="link" onClick={() => notify(undefined)}>
                Dismiss
              </button>
            )}
          </span>
        </p>
      )}
    </HostContext.Provider>
  );
}

/** While the dialog is pinned, only its content can close it. */
export function usePinnedModal({ isPinned }: { readonly isPinned: boolean }): void {
  const host = useContext(HostContext);
  const isInDialog = useContext(IsInDialog);
  useLayoutEffect(() => (isPinned && isInDialog ? host?.pin() : undefined), [isPinned]);
}

export function useNotice(): (notice: Notice) => void {
  const host = useContext(HostContext);
  return (notice) => host?.notify(notice);
}

interface ModalButtonProps extends Content {
  readonly label: string;
  readonly class: string;
  readonly 'aria-label'?: string;
}

/** A button that opens a dialog. The content keeps the properties that it had at the click. */
export function ModalButton({ label, title, children, ...style }: ModalButtonProps): JSX.Element {
  const host = useContext(HostContext);
  const scope = useContext(ChangeScope);
  const inScope = (close: () => void): JSX.Element => (
    <ChangeScope.Provider value={scope}>{children(close)}</ChangeScope.Provider>
  );
  return (
    <button type="button" {...style} onClick={() => host?.open({ title, children: inScope })}>
      {label}
    </button>
  );
}
