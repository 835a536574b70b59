/** `npm run format`: formats all source files. */
import { spawnSync } from 'cross-spawn';

const result = spawnSync(
  'node_modules/.bin/oxfmt',
  ['packages', 'test', 'bench', 'scripts', 'examples', 'playground'],
  {
    stdio: 'inherit',
  },
);
process.exit(result.status ?? 1);
