import { useState } from 'preact/hooks';

/** Copies text to the clipboard, and sets `isCopied` briefly so that the caller can show a confirmation. */
export function useCopy(): { readonly isCopied: boolean; readonly copy: (text: string) => void } {
  const [isCopied, setCopied] = useState(false);
  const copy = async (text: string): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
    window.setTimeout(() => setCopied(false), 1500);
  };
  return { isCopied, copy: (text) => void copy(text) };
}
