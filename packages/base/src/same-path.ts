/** Compares two paths, ignoring trailing slashes. */
export function isSamePath(one: string, other: string): boolean {
  const [shorter, longer] = one.length <= other.length ? [one, other] : [other, one];
  return longer.startsWith(shorter) && /^\/*$/.test(longer.slice(shorter.length));
}
