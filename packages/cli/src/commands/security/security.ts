/** `tidelog security`: the commands for authentication, authorization and quotas. */
import type { Command } from 'commander';
import { addAcls } from './acls.ts';
import { addCerts } from './certs.ts';
import { addQuotas } from './quotas.ts';
import { addTokens } from './tokens.ts';
import { addUsers } from './users.ts';

export function addSecurity(program: Command): void {
  const security = program
    .command('security')
    .description('manage users, ACLs, quotas, delegation tokens and certificates');
  addUsers(security);
  addAcls(security);
  addQuotas(security);
  addTokens(security);
  addCerts(security);
}
