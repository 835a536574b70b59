/**
 * Formats a certificate's subject as Java does (RFC 2253, section 2), so that ACLs and `super.users` written for Kafka
 * keep matching. The components are in reverse order, and an attribute without a keyword is written as its OID and a
 * hex value.
 */

/** Attribute keywords by OID. Other attributes are written as their OID. */
const keywords: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

/** A DER element: its tag and its content. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** The complete encoding, including the tag and the length. */
  readonly whole: Buffer;
}

const versionTag = 0xa0;

/** The encodings of the ASN.1 string types, by tag. */
const encodings: Readonly<Record<number, BufferEncoding>> = {
  0x0c: 'utf8', // UTF8String
  0x13: 'ascii', // PrintableString
  0x14: 'latin1', // TeletexString
  0x16: 'ascii', // IA5String
  0x1b: 'ascii', // GeneralString
  0x1e: 'utf16le', // BMPString
};

/** After the optional version, a certificate has a serial number, signature algorithm, issuer, validity and subject. */
const subjectIndex = 4;
/** DER sets this bit in the first byte of a long length, and in all bytes of an arc but the last. */
const highBit = 0x80;

/** Returns the distinguished name of the subject. `der` must be a certificate that was already parsed and verified. */
export function subjectName(der: Buffer): string {
  const [certificate] = elements(der);
  const [signed] = certificate === undefined ? [] : elements(certificate.content);
  const fields = signed === undefined ? [] : elements(signed.content);
  const withoutVersion = fields[0]?.tag === versionTag ? fields.slice(1) : fields;
  const subject = withoutVersion[subjectIndex];
  const parts = subject === undefined ? [] : elements(subject.content);
  return parts.toReversed().map(partName).join(',');
}

/** Formats a relative distinguished name. It usually has one attribute; multiple attributes are joined with `+`. */
function partName({ content }: Element): string {
  return elements(content)
    .map((attribute) => {
      const [type, value] = elements(attribute.content);
      if (type === undefined || value === undefined) return '';
      const number = typeNumber(type.content);
      const keyword = keywords[number];
      const text = keyword === undefined ? undefined : textOf(value);
      return `${keyword ?? number}=${text === undefined ? `#${value.whole.toString('hex')}` : escaped(text)}`;
    })
    .join('+');
}

/**
 * Decodes a string in the encoding that its tag specifies. Returns undefined for other types and for invalid content.
 * The caller then writes the value in hex, so that it cannot be mistaken for the name of another principal.
 */
function textOf({ tag, content }: Element): string | undefined {
  const encoding = encodings[tag];
  if (encoding === undefined || (encoding === 'utf16le' && content.length % 2 !== 0)) return undefined;
  // A BMPString is big-endian.
  const bytes = encoding === 'utf16le' ? Buffer.from(content).swap16() : content;
  const text = bytes.toString(encoding);
  return text.isWellFormed() && Buffer.from(text, encoding).equals(bytes) ? text : undefined;
}

function escaped(value: string): string {
  return value
    .replaceAll(/[,=+<>#;"\\]/g, String.raw`\$&`)
    .replaceAll('\0', '\\00')
    .replaceAll(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/./gs, String.raw`\$&`));
}

function elements(bytes: Buffer): Element[] {
  const found: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const short = bytes[at + 1] ?? 0;
    const lengthBytes = short < highBit ? 0 : short - highBit;
    const from = at + 2 + lengthBytes;
    const end = from + (lengthBytes === 0 ? short : bytes.readUIntBE(at + 2, lengthBytes));
    found.push({ tag: bytes[at] ?? 0, content: bytes.subarray(from, end), whole: bytes.subarray(at, end) });
    at = end;
  }
  return found;
}

function typeNumber(bytes: Buffer): string {
  const numbers: number[] = [];
  let number = 0;
  for (const byte of bytes) {
    number = number * highBit + (byte % highBit);
    if (byte >= highBit) continue;
    numbers.push(...(numbers.length === 0 ? firstTwoArcs(number) : [number]));
    number = 0;
  }
  return numbers.join('.');
}

/** The first number of an object identifier encodes two arcs, of which the first is 0, 1 or 2 (X.690, 8.19.4). */
function firstTwoArcs(number: number): number[] {
  const secondArcs = 40;
  const first = Math.min(2, Math.floor(number / secondArcs));
  return [first, number - secondArcs * first];
}
