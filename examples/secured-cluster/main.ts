import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, type KafkaError } from '@tidelog/client';

const port = Number(process.env['PORT'] ?? 19_092);
const controllerPort = Number(process.env['CONTROLLER_PORT'] ?? port + 1);
const passwords = { admin: randomUUID(), shop: randomUUID() };
const cwd = mkdtempSync(join(tmpdir(), 'secured-cluster-'));
const tidelog = join(import.meta.dirname, '../node_modules/tidelog/bin/tidelog.mjs');
execFileSync(process.execPath, [tidelog, 'security', 'certs', 'dev'], { cwd });
writeFileSync(join(cwd, 'users'), `admin=${passwords.admin}\n`, { mode: 0o600 });
const env = {
  ...process.env,
  KAFKA_LISTENERS: `CLIENTS://localhost:${port},CONTROLLER://localhost:${controllerPort}`,
  KAFKA_CONTROLLER_QUORUM_VOTERS: `1@localhost:${controllerPort}`,
};
const config = join(import.meta.dirname, 'server.properties');
const broker = spawn(process.execPath, [tidelog, 'server', config], {
  cwd,
  env,
  stdio: ['ignore', 'ignore', 'inherit'],
});

function connect(username: string, password: string): Kafka {
  const tls = { ca: readFileSync(join(cwd, 'certs/ca.pem')) };
  return new Kafka({ brokers: `localhost:${port}`, tls, sasl: { mechanism: 'SCRAM-SHA-512', username, password } });
}

async function tryToWrite(kafka: Kafka, topic: string): Promise<string> {
  return await kafka
    .producer()
    .send(topic, { value: 'hello' })
    .then(
      () => 'allowed',
      (error: KafkaError) => error.code,
    );
}

try {
  await using admin = connect('admin', passwords.admin);
  await admin.admin.alterUserScramCredentials({ shop: { password: passwords.shop } });
  await admin.admin.createAcls([
    { principal: 'User:shop', operation: 'WRITE', resourceType: 'TOPIC', resourceName: 'orders' },
  ]);
  await admin.admin.createTopics({ orders: {}, salaries: {} });

  await using shop = connect('shop', passwords.shop);
  console.log(`shop writes to orders: ${await tryToWrite(shop, 'orders')}`);
  console.log(`shop writes to salaries: ${await tryToWrite(shop, 'salaries')}`);
  await using intruder = connect('shop', 'guess');
  console.log(`a wrong password: ${await tryToWrite(intruder, 'orders')}`);
} finally {
  if (broker.kill()) await once(broker, 'exit');
  rmSync(cwd, { recursive: true, force: true });
}
