/** Formats a count with a singular or plural noun, for example `1 broker` or `3 brokers`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
