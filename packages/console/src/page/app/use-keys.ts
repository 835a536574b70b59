/** Global keyboard shortcuts. Except for Ctrl+K, they are disabled while a form field has the focus. */
import { useEffect } from 'preact/hooks';
import { goTo } from './route.ts';
import { partsOf, sections } from './sections.ts';

interface KeyActions {
  readonly search: () => void;
  readonly help: () => void;
}

/** How long the user has to press the second key of a navigation shortcut that starts with `g`. */
const chordTimeoutMs = 1500;

export function useKeys({ search, help }: KeyActions): void {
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
