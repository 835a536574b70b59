/** Tells a torn write from corruption. A power failure leaves an append short, or with zeros in some of its sectors. */
const sectorBytes = 512;

/** Rounds a file position up to a sector boundary. */
export function roundUpToSector(position: number): number {
  return Math.ceil(position / sectorBytes) * sectorBytes;
}

/** Returns true if the bytes, which start at `position` in their file, are all zero within any one sector. */
export function hasBlankSector(bytes: Buffer, position: number): boolean {
  for (let at = -(position % sectorBytes); at < bytes.length; at += sectorBytes)
    if (bytes.subarray(Math.max(0, at), at + sectorBytes).every((byte) => byte === 0)) return true;
  return false;
}
