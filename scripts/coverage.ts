/** `npm run coverage`: runs the unit and integration tests, and writes a coverage report to coverage/. */
import { spawnSync } from 'cross-spawn';

const args = ['run', '--coverage', '--project=unit', '--project=integration', ...process.argv.slice(2)];
process.exitCode = spawnSync('node_modules/.bin/vitest', args, { stdio: 'inherit' }).status ?? 1;
console.log('The full report is in coverage/index.html.');
