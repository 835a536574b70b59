/** Kafka's rule for the name of a topic. It is a directory's name too: none leads out of the log directory. */
const maxLength = 249;

/** Undefined for 1 to 249 of letters, digits, dot, underscore and dash, other than "." and "..". */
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
