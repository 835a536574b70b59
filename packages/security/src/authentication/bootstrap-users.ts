/**
 * Bootstrap SCRAM users (`kafka-storage format --add-scram`), which can authenticate before any user has been created
 * through the admin API. Formatting stores them in a file next to the metadata log, and the first active controller
 * appends them to that log.
 */
import type { Disk } from '@tidelog/base';
import type { UserScramCredentialRecord } from '@tidelog/metadata';
import { scramNumbers, storedIterations, type ScramMechanism } from '../sasl/core/scram-messages.ts';
import { scramCredential } from '../sasl/scram-hashes.ts';

const file = 'first-users.json';
const keys = ['salt', 'storedKey', 'serverKey'] as const;

type BootstrapUser = Omit<UserScramCredentialRecord, 'type'>;

/**
 * Parses an `--add-scram` argument in Kafka's format, `SCRAM-SHA-256=[name=alice,password=secret]`. Error messages
 * never include the password.
 */
export async function parseBootstrapUser(text: string, newSalt: () => Buffer): Promise<BootstrapUser> {
  const [, mechanism, options = ''] = /^(SCRAM-SHA-(?:256|512))=\[(.*)\]$/s.exec(text.trim()) ?? [];
  const parts = options.split(/,(?=(?:name|password|salt|iterations|saltedpassword)=)/);
  const values = new Map(parts.map((part) => [part.slice(0, part.indexOf('=')), unquotedValue(part)]));
  const name = values.get('name');
  const password = values.get('password');
  if (mechanism === undefined || !name || !password) {
    throw new Error(
      'invalid --add-scram value: expected SCRAM-SHA-256=[name=alice,password=...] or ' +
        'SCRAM-SHA-512=[name=alice,password=...]',
    );
  }
  const { min, max } = storedIterations;
  const iterations = Number(values.get('iterations') ?? min);
  if (!(iterations >= min && iterations <= max))
    throw new Error(`invalid --add-scram value: iterations must be between ${min} and ${max}`);
  const given = values.get('salt');
  const salt = given === undefined ? newSalt() : Buffer.from(given, 'base64');
  const credential = await scramCredential(mechanism as ScramMechanism, password, { salt, iterations });
  return { name, mechanism: scramNumbers[mechanism as ScramMechanism], ...credential };
}

export function writeBootstrapUsers(disk: Disk, metadataLogDir: string, users: readonly BootstrapUser[]): void {
  if (users.length === 0) return;
  const texts = users.map((user) => {
    return { ...user, ...Object.fromEntries(keys.map((key) => [key, user[key].toString('base64')])) };
  });
  disk.makeDirectory(metadataLogDir);
  disk.replaceFile(`${metadataLogDir}/${file}`, Buffer.from(JSON.stringify(texts)), { isPrivate: true });
}

export function removeBootstrapUsers(disk: Disk, metadataLogDir: string): void {
  disk.remove(`${metadataLogDir}/${file}`);
}

/** Reads the bootstrap users as metadata records. Returns an empty array if the node was formatted without any. */
export function readBootstrapUsers(disk: Disk, metadataLogDir: string): UserScramCredentialRecord[] {
  const path = `${metadataLogDir}/${file}`;
  if (disk.stat(path) === undefined) return [];
  const texts = JSON.parse(disk.readFile(path).toString()) as Record<keyof BootstrapUser, string>[];
  return texts.map((text) => {
    const bytes = Object.fromEntries(keys.map((key) => [key, Buffer.from(text[key], 'base64')]));
    return { type: 'userScramCredential', ...text, ...bytes } as unknown as UserScramCredentialRecord;
  });
}

function unquotedValue(part: string): string {
  const value = part.slice(part.indexOf('=') + 1);
  return /^".*"$/s.test(value) ? value.slice(1, -1) : value;
}
