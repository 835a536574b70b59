/**
 * Discards the second click of a double click on a button. That click would repeat the button's action, or hit whatever
 * has appeared in its place, such as a dialog's backdrop, a confirmation or a Stop button.
 */

/** The default double-click time of Windows and macOS. A browser reports a longer one in the event's `detail`. */
const doubleClickMs = 500;
/** A finger does not tap the same point twice. */
const maxDistance = 16;
/** These buttons change only the view, and users click them in quick succession. */
const repeatable = 'nav button, button.icon';

export function ignoreDoubleClicks(): void {
  let first: MouseEvent | undefined;
  const isSecond = ({ clientX, clientY, timeStamp, detail }: MouseEvent): boolean =>
    first !== undefined &&
    Math.hypot(clientX - first.clientX, clientY - first.clientY) <= maxDistance &&
    (detail > 1 || timeStamp - first.timeStamp < doubleClickMs);
  const discardSecond = (event: MouseEvent): void => {
    if (!isSecond(event)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  };
  const rememberFirst = (event: MouseEvent): void => {
    const button = event.target instanceof Element ? event.target.closest('button') : null;
    // A click from the keyboard has no click count.
    first = event.detail > 0 && button?.matches(repeatable) === false ? event : undefined;
  };
  for (const type of ['pointerdown', 'mousedown', 'click'] as const) window.addEventListener(type, discardSecond, true);
  document.addEventListener('click', rememberFirst, true);
  for (const type of ['keydown', 'input']) window.addEventListener(type, () => (first = undefined), true);
}
