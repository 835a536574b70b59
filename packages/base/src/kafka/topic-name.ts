/** Kafka's rules for topic names. A topic name is also a directory name, so these rules prevent path traversal. */
const maxLength = 249;

/**
 * Returns the reason why a topic name is invalid, or undefined if it is valid. A valid name has 1 to 249 ASCII letters,
 * digits, dots, underscores or dashes, and is not "." or "..".
 */
export function topicNameProblem(name: string): string | undefined {
  if (name === '') return 'the empty string is not allowed';
  if (name === '.' || name === '..') return `'.' or '..' is not allowed`;
  if (name.length > maxLength) return `'${name.slice(0, 32)}...' is longer than the max allowed length ${maxLength}`;
  if (!/^[a-zA-Z0-9._-]+$/.test(name))
    return `'${name}' has characters other than ASCII alphanumerics, '.', '_' and '-'`;
  return undefined;
}

export function isLegalTopicName(name: string): boolean {
  return topicNameProblem(name) === undefined;
}
