import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

test('a socket connects to a name in the hosts file while every system lookup is stalled', () => {
  const program = `
    import dns from 'node:dns';
    import { NodeNetwork } from ${JSON.stringify(import.meta.resolve('./node-network.ts'))};
    const network = new NodeNetwork();
    const { port } = await network.listen({ host: '', port: 0 }, (socket) => socket.handle({ onClose() {} }));
    dns.lookup = (host) => console.log(host);
    for (const host of ['dead.invalid', 'dead.invalid', 'localhost']) {
      network.connect({ host, port }).handle({ onOpen: () => process.exit(0), onClose: () => process.exit(1) });
    }
  `;
  const options = { encoding: 'utf8', timeout: 50_000 } as const;
  expect(execFileSync(process.execPath, ['--input-type=module', '-e', program], options)).toBe('dead.invalid\n');
});
