import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { collectProperties } from '@tidelog/config';
import { tlsOfProperties } from '@tidelog/security';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

// Key generation can be very slow on a busy machine.
const timeoutMs = 600_000;

test(
  'security certs dev creates a CA, a node certificate and client certificates, and reuses the CA',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'tidelog-certs-'));
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
    const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
    const run = async (...args: readonly string[]): Promise<void> => {
      await runCommand('security', 'certs', 'dev', directory, ...args);
    };
    try {
      await run('--host', 'kafka.example');
      const authority = new X509Certificate(read('ca.pem'));
      const node = new X509Certificate(read('node.pem'));
      expect(node.checkHost('kafka.example')).toBe('kafka.example');
      expect(node.checkIP('127.0.0.1')).toBe('127.0.0.1');
      await run('--user', 'alice');
      expect(read('ca.pem')).toBe(authority.toString());
      const { ca, cert } = await tlsOfProperties(collectProperties({ file: read('alice.properties') }), readFileSync);
      expect(ca).toEqual([authority.toString()]);
      const alice = new X509Certificate(cert as string);
      expect(alice.subject).toBe('O=tidelog dev\nCN=alice');
      for (const one of [node, alice]) expect(one.verify(authority.publicKey)).toBe(true);
    } finally {
      log.mockRestore();
      rmSync(directory, { recursive: true });
    }
  },
  timeoutMs,
);

test.each(['ca', 'Node', 'server'])('--user %s is rejected because it would overwrite another file', async (user) => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-certs-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await expect(runCommand('security', 'certs', 'dev', directory, '--user', user)).rejects.toThrow(
    'choose a different name',
  );
});
