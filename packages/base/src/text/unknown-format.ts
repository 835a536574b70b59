/** Describes data that is intact, but that another version of Tidelog has written in a format that this one lacks. */
export function unknownFormat(subject: string, version: number | string): string {
  return `${subject} has the unknown format version ${version}: use the version of Tidelog that wrote it`;
}
