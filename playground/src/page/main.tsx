import { render } from 'preact';
import { App } from './app.tsx';

// These are the newest features that the bundle needs. Without them, index.html explains the requirements.
const isSupported =
  'Iterator' in globalThis && 'withResolvers' in Promise && CSS.supports('color', 'light-dark(red, red)');

if (isSupported) {
  document.body.replaceChildren();
  render(<App />, document.body);
}
