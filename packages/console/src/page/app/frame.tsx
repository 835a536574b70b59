/** The layout around every view: navigation, search, theme switch and keyboard shortcuts. */
import { LogOut, Search } from 'lucide-preact';
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Modal } from '../components/modal.tsx';
import { ThemeButton } from '../components/theme-button.tsx';
import { signOut } from '../data/session.ts';
import { useAction } from '../data/use-action.ts';
import { WithFindings } from '../health/findings.tsx';
import { goTo, linkTo, type Route } from './route.ts';
import { SearchDialog } from './search-dialog.tsx';
import { partsOf, sections } from './sections.ts';

interface FrameProps {
  readonly route: Route;
  /** The signed-in principal, or undefined if the console requires no authentication. */
  readonly principal: string | undefined;
  readonly children: ComponentChildren;
}

export function Frame({ route, principal, children }: FrameProps): JSX.Element {
  const [shown, setShown] = useState<'search' | 'keys' | undefined>();
  const close = (): void => setShown(undefined);
  useKeys({ search: () => setShown('search'), help: () => setShown('keys') });
  const signingOut = useAction<void, void>(signOut);
  const [current = ''] = route.parts;
  return (
    <>
      <header class="frame">
        <a href={linkTo([])} class="brand" aria-label="Tidelog">
          <Waves /> <span>Tidelog</span>
        </a>
        <nav aria-label="Views">
          {sections.map(({ path, title }) => (
            <a key={path} href={linkTo(partsOf(path))} aria-current={path === current ? 'page' : undefined}>
              {title}
            </a>
          ))}
        </nav>
        <button type="button" class="search" aria-label="Search" onClick={() => setShown('search')}>
          <Search size={14} /> <span>Search</span> <kbd>/</kbd>
        </button>
        <ThemeButton />
        <button
          type="button"
          class="icon"
          aria-label="Keyboard shortcuts"
          title="Keyboard shortcuts (?)"
          onClick={() => setShown('keys')}
        >
          ?
        </button>
        {principal !== undefined && (
          <button
            type="button"
            class="sign-out"
            aria-label={`Sign out ${principal}`}
            title="Sign out"
            onClick={() => signingOut.run()}
          >
            <span>{principal}</span> <LogOut size={14} />
          </button>
        )}
      </header>
      <main>
        <WithFindings section={route.parts.join('/') === 'brokers/reassignments' ? 'reassignments' : current}>
          {children}
        </WithFindings>
      </main>
      <SearchDialog isOpen={shown === 'search'} onClose={close} />
      <ShortcutsDialog isOpen={shown === 'keys'} onClose={close} />
    </>
  );
}

function Waves(): JSX.Element {
  return (
    <svg viewBox="0 0 32 32" width="20" height="20" aria-hidden="true">
      <path d="M4 9q6-6 12 0t12 0M4 18q6-6 12 0t12 0M4 27q6-6 12 0t12 0" />
    </svg>
  );
}

const keys: readonly (readonly [string, string])[] = [
  ['/', 'Search'],
  ...sections.map(({ key, title }) => [`g ${key}`, `Go to ${title.toLowerCase()}`] as const),
  ['\u2191 \u2193', 'Select the previous or next record'],
  ['Enter', 'Expand or collapse a record'],
  ['?', 'Show keyboard shortcuts'],
];

function ShortcutsDialog({ isOpen, onClose }: { isOpen: boolean; onClose: () => void }): JSX.Element {
  return (
    <Modal title="Keyboard shortcuts" isOpen={isOpen} onClose={onClose}>
      <dl class="keys">
        {keys.map(([key, action]) => (
          <div key={key}>
            <dt>
              {key.split(' ').map((one) => (
                <kbd key={one}>{one}</kbd>
              ))}
            </dt>
            <dd>{action}</dd>
          </div>
        ))}
      </dl>
    </Modal>
  );
}

interface KeyActions {
  readonly search: () => void;
  readonly help: () => void;
}

/** How long the user has to press the second key of a navigation shortcut that starts with `g`. */
const chordTimeoutMs = 1500;

/** Global keyboard shortcuts. Except for Ctrl+K, they are disabled while a form field has the focus. */
function useKeys({ search, help }: KeyActions): void {
  useEffect(() => {
    let goUntil = 0;
    const onKey = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof HTMLElement && event.target.matches('input, textarea, select');
      const isCommandKey = (event.ctrlKey || event.metaKey) && event.key === 'k';
      if (!isCommandKey && (isTyping || event.ctrlKey || event.metaKey || event.altKey)) return;
      const isGoing = event.timeStamp < goUntil;
      goUntil = event.key === 'g' && !isGoing ? event.timeStamp + chordTimeoutMs : 0;
      const section = isGoing ? sections.find(({ key }) => key === event.key) : undefined;
      if (section !== undefined) goTo(partsOf(section.path));
      else if (event.key === '/' || isCommandKey) search();
      else if (event.key === '?') help();
      else return;
      event.preventDefault();
    };
    window.addEventListener('keydown', onKey);
    return () => window.removeEventListener('keydown', onKey);
  }, []);
}
