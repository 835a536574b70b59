/**
 * Returns true if SIGHUP means that the process has lost its terminal and should stop. Call it at startup, while the
 * terminal still exists.
 *
 * `nohup` makes a process ignore SIGHUP, but Node.js resets that at startup. `nohup` also redirects all output away
 * from the terminal, which a process can detect.
 */
export function stopsOnHangup(): boolean {
  return process.stdout.isTTY || process.stderr.isTTY;
}
