/** A lenient PEM parser. It accepts surrounding text and line breaks that were lost in an environment variable. */

export interface PemBlock {
  /** The block type, for example `CERTIFICATE` or `ENCRYPTED PRIVATE KEY`. */
  readonly label: string;
  readonly text: string;
}

/** Removes the text around the blocks, except for its line breaks. */
export function onlyPemBlocks(text: string): string {
  return text.replaceAll(/(-----BEGIN .*?-----END )|[^\r\n]/gs, '$1');
}

export function pemBlocks(text: string): PemBlock[] {
  const blocks = text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----/gs);
  return Array.from(blocks, ([whole, label = '', body = '']) => {
    // Legacy encrypted keys have header lines, whose line breaks must be preserved.
    return { label, text: body.includes(':') ? whole : pemOf(label, body.replaceAll(/\\n|\s/g, '')) };
  });
}

export function pemOf(label: string, base64: string): string {
  return [`-----BEGIN ${label}-----`, ...(base64.match(/.{1,64}/g) ?? []), `-----END ${label}-----`, ''].join('\n');
}
