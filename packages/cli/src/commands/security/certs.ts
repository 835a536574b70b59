/**
 * `tidelog security certs dev`: creates a development certificate authority (CA), and certificates and properties files
 * for a node and a client. Later runs reuse the CA to add a client or to reissue the node certificate for other host
 * names.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { shellWord } from '@tidelog/base/shell-word';
import { readTextFile } from '@tidelog/base/text-file';
import type { Command } from 'commander';
import { collect } from '../../support/common-options.ts';
import { printLines } from '../../support/escaped-console.ts';
import { days } from '../../support/units.ts';

interface DevFlags {
  readonly host: readonly string[];
  readonly user: string;
  readonly days: string;
}

export function addCerts(security: Command): void {
  const certs = security.command('certs').description('generate TLS certificates for development');
  certs
    .command('dev')
    .description('create a CA, and certificates and properties files for a node and a client')
    .argument('[directory]', 'output directory', 'certs')
    .option('--host <name>', 'additional host name or IP address for the node certificate (repeatable)', collect, [])
    .option('--user <name>', 'common name of the client certificate', 'admin')
    .option('--days <days>', 'validity period, in days or as a duration such as 12h', days, '365')
    .addHelpText(
      'after',
      '\nExamples:\n  tidelog security certs dev\n' +
        '  tidelog security certs dev --user alice      # another client, signed by the same CA',
    )
    .action(createCertificates);
}

const organization = 'tidelog dev';

async function createCertificates(to: string, { host, user, days: validity }: DevFlags): Promise<void> {
  if (!/^[\w.-]+$/.test(user))
    throw new Error(`invalid --user "${user}": only letters, digits, "_", "." and "-" are allowed`);
  if (/^(ca|node|server)$/i.test(user)) {
    throw new Error(`--user ${user} would overwrite a CA or node file: choose a different name`);
  }
  const directory = resolve(to);
  const { createCertificateAuthority, issueCertificate } = await import('@tidelog/security');
  const common = { organization, days: Number(validity) };
  mkdirSync(directory, { recursive: true });
  const write = (name: string, ...texts: readonly string[]): void => {
    writeFileSync(join(directory, name), texts.join(''), { mode: 0o600 });
  };
  const read = (name: string): string => readTextFile(join(directory, name));
  const isNew = !existsSync(join(directory, 'ca.key'));
  const authority = isNew
    ? await createCertificateAuthority({ ...common, commonName: 'development CA' })
    : { cert: read('ca.pem'), key: read('ca.key') };
  if (isNew) {
    write('ca.pem', authority.cert);
    write('ca.key', authority.key);
  }
  if (isNew || host.length > 0) {
    const hosts = ['localhost', '127.0.0.1', '::1', ...host];
    const node = await issueCertificate(authority, { ...common, commonName: 'node', hosts });
    write('node.pem', node.key, node.cert);
    write('server.properties', serverProperties(directory));
  }
  const client = await issueCertificate(authority, { ...common, commonName: user });
  write(`${user}.pem`, client.key, client.cert);
  const connection = 'bootstrap.servers=localhost:9093\nsecurity.protocol=SSL\n';
  write(`${user}.properties`, connection, storeProperties(directory, `${user}.pem`));
  printLines([
    `Wrote certificates and settings for a node and for client ${user} to ${to}. To try them, run:`,
    '',
    `  tidelog server ${shellWord(`${to}/server.properties`)}`,
    `  tidelog produce hello "hello, world" --command-config ${shellWord(`${to}/${user}.properties`)}`,
    '',
    `For local development only: the CA key ${to}/ca.key can issue a certificate for any user.`,
  ]);
}

function serverProperties(directory: string): string {
  return `listeners=SSL://localhost:9093,CONTROLLER://localhost:9094
listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
log.dirs=${directory}/data
ssl.client.auth=required
${storeProperties(directory, 'node.pem')}`;
}

/** Returns the keystore and truststore settings, which also work with Kafka's Java clients. */
function storeProperties(directory: string, own: string): string {
  return `ssl.keystore.type=PEM
ssl.keystore.location=${directory}/${own}
ssl.truststore.type=PEM
ssl.truststore.location=${directory}/ca.pem
`;
}
