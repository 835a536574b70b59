import { Moon, Sun } from 'lucide-preact';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';

const themeKey = 'tidelog-theme';
const system = matchMedia('(prefers-color-scheme: dark)');

/**
 * Switches between the light and dark theme. If the new theme matches the operating system's, the stored preference is
 * removed, so that the page follows the system again.
 */
export function ThemeButton(): JSX.Element {
  const [chosen, setChosen] = useState(localStorage.getItem(themeKey));
  const [isSystemDark, setSystemDark] = useState(system.matches);
  useEffect(() => {
    const onChange = (): void => setSystemDark(system.matches);
    system.addEventListener('change', onChange);
    return () => system.removeEventListener('change', onChange);
  }, []);
  useEffect(() => {
    document.documentElement.style.colorScheme = chosen ?? '';
  }, [chosen]);
  const usual = isSystemDark ? 'dark' : 'light';
  const other = (chosen ?? usual) === 'dark' ? 'light' : 'dark';
  const change = (): void => {
    if (other === usual) localStorage.removeItem(themeKey);
    else localStorage.setItem(themeKey, other);
    setChosen(other === usual ? null : other);
  };
  return (
    <button
      type="button"
      class="icon"
      onClick={change}
      aria-label={`Switch to ${other} theme`}
      title={`Switch to ${other} theme`}
    >
      {other === 'light' ? <Sun size={16} /> : <Moon size={16} />}
    </button>
  );
}
