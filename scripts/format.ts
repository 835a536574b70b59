/** `npm run format`: formats all source files. */
import spawn from 'cross-spawn';

const result = spawn.sync(
  'node_modules/.bin/oxfmt',
  ['packages', 'test', 'bench', 'scripts', 'examples', 'playground'],
  {
    stdio: 'inherit',
  },
);
process.exit(result.status ?? 1);
