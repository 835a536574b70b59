/** The components that the playground shares with the console. */
export { State, type Tone } from './state.tsx';
export { ThemeButton } from './theme-button.tsx';
export { useCopy } from './use-copy.ts';
