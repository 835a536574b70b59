/** Follows the systemd guide with the packed package: installation, a crash, an upgrade, the mirror and a restore. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import { formatProperties } from '@tidelog/config';
import { repositoryRoot } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { packAll } from '../../../../scripts/release/pack.ts';
import { codeBlocks } from '../support/documented-commands.ts';
import { requireThat, requireTools } from '../support/requirements.ts';
import { SystemdContainer } from './systemd-container.ts';

const guide = 'docs/operate/deployment.md';
const requirements = {
  ...requireTools('systemd-nspawn', 'jq'),
  ...requireThat(process.getuid?.() === 0, 'booting a container needs root'),
};
const settings = {
  'log.dirs': '/var/lib/tidelog/data',
  'offsets.topic.num.partitions': 1,
  'remote.storage.url': 'file:///var/lib/tidelog/bucket',
  'remote.tail.interval.ms': 1000,
  'schema.registry.listeners': 'http://127.0.0.1:8081',
};
const hasOrders = (port = 9092): string =>
  `tidelog consume orders --exit --bootstrap-server localhost:${port} | cmp - <(seq 100)`;

test('a node is installed, restarted, upgraded, mirrored and restored under systemd', requirements, async () => {
  await using host = new SystemdContainer();
  await host.booted();
  const packed = await packAll(join(host.root, 'packed'), (name) => name === 'tidelog');
  for (const version of ['0.1.0', '0.2.0'])
    cpSync(must(packed.get('tidelog')), join(host.root, `root/release/tidelog-${version}.tgz`));
  cpSync(join(repositoryRoot, 'deploy/systemd'), join(host.root, 'root/deploy/systemd'), { recursive: true });
  host.write('root/server.properties', formatProperties(settings));
  await host.run(codeBlocks(guide, 'systemd')[0].replace('tidelog -f', 'tidelog'));
  await host.waitFor('journalctl -u tidelog', 'Kafka Server started');
  await host.run('seq 100 | tidelog produce orders');

  await host.run('systemctl kill --signal KILL --kill-who main tidelog');
  await host.waitFor('systemctl show tidelog --property NRestarts', 'NRestarts=1');
  await host.waitFor(hasOrders());

  // The registry's code is loaded on first use. The old process must not depend on the new files, nor the reverse.
  const usesRegistry = 'curl -sf 127.0.0.1:8081/subjects';
  const withoutNewFiles = `mv /opt/tidelog/{0.2.0,aside}; ${usesRegistry}; mv /opt/tidelog/{aside,0.2.0}`;
  await host.run(codeBlocks(guide, 'Upgrading under systemd')[0].replace('sudo systemctl', `${withoutNewFiles}; $&`));
  await host.run('rm -r /opt/tidelog/0.1.0');
  await host.waitFor(`${usesRegistry}; ${hasOrders()}`);

  const central = {
    listeners: 'PLAINTEXT://localhost:19092,CONTROLLER://localhost:19093',
    'log.dirs': '/var/lib/tidelog-4',
  };
  host.write('root/4.properties', formatProperties({ ...central, 'http.listeners': '', 'admin.listeners': '' }));
  host.write('etc/tidelog/mirror.env', 'MIRROR_OPTIONS=--from localhost:9092 --to localhost:19092 --topic orders');
  await host.run(codeBlocks('docs/operate/growing.md', 'Several brokers under systemd')[0]);
  await host.waitFor('tidelog topics create orders --bootstrap-server localhost:19092');
  await host.run('cp deploy/systemd/tidelog-mirror.service /etc/systemd/system; systemctl start tidelog-mirror');
  await host.waitFor(hasOrders(19092));
  await host.run('systemctl stop tidelog-mirror; systemctl stop tidelog@4');

  const config = '-c /etc/tidelog/server.properties';
  await host.waitFor(`tidelog backup verify ${config} --json | jq -e '.consistentAt > ${Date.now()}'`);
  expect(await host.run('systemctl stop tidelog; systemctl show tidelog --property Result')).toContain('success');
  await host.run(`
    rm -r /var/lib/tidelog/data
    sudo -u tidelog tidelog backup restore ${config} --force
    systemctl start tidelog`);
  await host.waitFor(hasOrders());

  host.write('etc/tidelog/environment', 'KAFKA_LOG_DIRS=/srv/data');
  await host.run('install -d -o tidelog /srv/data; systemctl restart tidelog');
  await host.waitFor('journalctl -u tidelog', 'add the directory to ReadWritePaths=');
});
