import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test.each(['tidelog.service', 'tidelog@.service'])('%s defaults to a log directory in its state directory', (name) => {
  const unit = readFileSync(join(import.meta.dirname, '../deploy/systemd', name), 'utf8');
  const state = /^StateDirectory=(.+)$/m.exec(unit)?.[1];
  expect(unit).toContain(`\nEnvironment=TIDELOG_DEFAULTS=log.dir=/var/lib/${state}/data\n`);
});
