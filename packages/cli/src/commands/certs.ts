/**
 * `tidelog certs dev`: an authority of one's own, and certificates and settings for a node and a client that trust it.
 * Run again, the same authority makes them for another client, or for a node under other names.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import { collect, wholeNumber } from '../support/common-options.ts';

interface DevFlags {
  readonly host: readonly string[];
  readonly user: string;
  readonly days: string;
}

export function addCerts(program: Command): void {
  const certs = program.command('certs').description('certificates for trying TLS');
  certs
    .command('dev')
    .description('make an authority, and certificates and settings for a node and a client')
    .argument('[directory]', 'where to', 'certs')
    .option('--host <name>', 'another name or address of the node (repeatable)', collect, [])
    .option('--user <name>', 'who the client is', 'admin')
    .option('--days <number>', 'how long they are valid', wholeNumber, '365')
    .addHelpText(
      'after',
      '\nExamples:\n  tidelog certs dev\n  tidelog certs dev --user alice      # by the same authority',
    )
    .action(makeCertificates);
}

const organization = 'tidelog dev';

async function makeCertificates(to: string, { host, user, days }: DevFlags): Promise<void> {
  if (!/^[\w.-]+$/.test(user)) throw new Error('--user is also the name of a file: letters, digits, "_", "." and "-"');
  if (/^(authority|node|server)$/i.test(user)) {
    throw new Error(`--user ${user} would overwrite a file of the authority or the node: take another name`);
  }
  const directory = resolve(to);
  const { createCertificateAuthority, issueCertificate } = await import('@tidelog/security');
  const common = { organization, days: Number(days) };
  mkdirSync(directory, { recursive: true });
  const write = (name: string, ...texts: readonly string[]): void => {
    writeFileSync(join(directory, name), texts.join(''), { mode: 0o600 });
  };
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
  const isNew = !existsSync(join(directory, 'authority.key'));
  const authority = isNew
    ? await createCertificateAuthority({ ...common, commonName: 'authority for development' })
    : { cert: read('authority.pem'), key: read('authority.key') };
  if (isNew) {
    write('authority.pem', authority.cert);
    write('authority.key', authority.key);
  }
  if (isNew || host.length > 0) {
    const hosts = ['localhost', '127.0.0.1', '::1', ...host];
    const node = await issueCertificate(authority, { ...common, commonName: 'node', hosts });
    write('node.pem', node.key, node.cert);
    write('server.properties', serverProperties(directory));
  }
  const client = await issueCertificate(authority, { ...common, commonName: user });
  write(`${user}.pem`, client.key, client.cert);
  const how = 'bootstrap.servers=localhost:9093\nsecurity.protocol=SSL\n';
  write(`${user}.properties`, how, storeProperties(directory, `${user}.pem`));
  console.log(`${to} has what a node and ${user} need. Try it:

  tidelog server ${to}/server.properties
  tidelog produce hello "hello, world" --command-config ${to}/${user}.properties

Whoever has ${to}/authority.key can let anybody in: it is for trying things on this machine.`);
}

function serverProperties(directory: string): string {
  return `listeners=SSL://localhost:9093
log.dirs=${directory}/data
ssl.client.auth=required
${storeProperties(directory, 'node.pem')}`;
}

/** Clients of Kafka in Java take them too. */
function storeProperties(directory: string, own: string): string {
  return `ssl.keystore.type=PEM
ssl.keystore.location=${directory}/${own}
ssl.truststore.type=PEM
ssl.truststore.location=${directory}/authority.pem
`;
}
