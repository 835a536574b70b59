/** Detects how the user invoked the CLI, so that commands in hints can be pasted as printed. */

/** Returns a command line: `npm start -- --brokers 1` in a checkout, or `npx tidelog dev --brokers 1` under npx. */
export function invocation(command: string, options = ''): string {
  const isCheckout = process.env['TIDELOG_CHECKOUT'] !== undefined;
  const isNpx = isCheckout || process.env['npm_command'] === 'exec';
  const words = [isNpx ? 'npx tidelog' : 'tidelog', command, options];
  if (isCheckout && command === 'dev') words.splice(0, 2, options === '' ? 'npm start' : 'npm start --');
  return words.filter((word) => word !== '').join(' ');
}
