/**
 * Length checks for request strings that the coordinator later writes to the log or sends to other clients. Most such
 * fields hold at most 32,767 bytes. A string that fit in the request can still exceed that limit, because invalid UTF-8
 * grows when it is decoded and re-encoded. Such strings are rejected before any state changes.
 */
const maxTextBytes = 0x7fff;
/** A member ID is the client ID or instance ID followed by a dash and a 36-character UUID. */
const memberIdSuffixBytes = 37;

/** Returns true if the string fits in a protocol string field with `reservedBytes` to spare. */
export function fitsWire(text: string | null, reservedBytes = 0): boolean {
  const limit = maxTextBytes - reservedBytes;
  return text === null || text.length * 3 <= limit || Buffer.byteLength(text) <= limit;
}

/** Returns true if a member ID generated from this client ID or instance ID fits in a protocol string field. */
export function fitsMemberId(text: string | null): boolean {
  return fitsWire(text, memberIdSuffixBytes);
}
