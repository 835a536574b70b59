/** PEM as people hand it over: with line breaks lost on the way through a variable, and with text around it. */

export interface PemBlock {
  /** Such as `CERTIFICATE` or `ENCRYPTED PRIVATE KEY`. */
  readonly label: string;
  readonly text: string;
}

export function pemBlocks(text: string): PemBlock[] {
  const blocks = text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----/gs);
  return Array.from(blocks, ([whole, label = '', body = '']) => {
    // Headers, which only the oldest form of an encrypted key has, stand on lines of their own.
    return { label, text: body.includes(':') ? whole : pemOf(label, body.replaceAll(/\\n|\s/g, '')) };
  });
}

export function pemOf(label: string, base64: string): string {
  return [`-----BEGIN ${label}-----`, ...(base64.match(/.{1,64}/g) ?? []), `-----END ${label}-----`, ''].join('\n');
}
