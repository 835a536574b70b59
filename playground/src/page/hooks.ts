import { useLayoutEffect, useReducer, useRef } from 'preact/hooks';
import type { Player, PlayerEvent } from './player.ts';

export function useListener(target: EventTarget, type: string, listener: (event: Event) => void): void {
  const latest = useRef(listener);
  latest.current = listener;
  useLayoutEffect(() => {
    const onEvent = (event: Event): void => latest.current(event);
    target.addEventListener(type, onEvent);
    return () => target.removeEventListener(type, onEvent);
  }, [target, type]);
}

/** Renders the component again after each such event. */
export function useRenderOn(player: Player, event: PlayerEvent): void {
  const [, render] = useReducer<number, Event>((count) => count + 1, 0);
  useListener(player, event, render);
}
