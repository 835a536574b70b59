/** `tidelog security tokens`: manages delegation tokens, with the options of kafka-delegation-tokens. */
import type { DelegationToken } from '@tidelog/client';
import type { Command } from 'commander';
import { principalOf } from '../../support/acl-options.ts';
import { collect, oneName, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';
import { milliseconds } from '../../support/units.ts';

interface CreateFlags extends CommonFlags {
  readonly ownerPrincipal?: string;
  readonly renewerPrincipal: readonly string[];
  readonly maxLifeTimePeriod: string;
}

interface ListFlags extends CommonFlags {
  readonly ownerPrincipal: readonly string[];
}

interface ChangeFlags extends CommonFlags {
  readonly hmac?: string;
}

const examples = `
Examples:
  tidelog security tokens create --renewer-principal User:scheduler --command-config alice.properties
  tidelog security tokens renew 'd2hhdGV2ZXI=' --command-config scheduler.properties
  tidelog security tokens expire 'd2hhdGV2ZXI=' --command-config alice.properties

To authenticate as a token's owner, use a SCRAM mechanism and set sasl.jaas.config to:
  org.apache.kafka.common.security.scram.ScramLoginModule required username="<id>" password="<hmac>" tokenauth="true";`;

export function addTokens(security: Command): void {
  const tokens = security
    .command('tokens')
    .description('manage delegation tokens (temporary SASL credentials)')
    .addHelpText('after', examples);
  withCommonOptions(tokens.command('create').description('create a token for yourself or another user'))
    .option('--owner-principal <type:name>', 'owner of the token; requires CreateTokens permission on that user')
    .option(
      '--renewer-principal <type:name>',
      'additional principal that may renew and expire the token (repeatable)',
      collect,
      [],
    )
    .option(
      '--max-life-time-period <ms>',
      "maximum lifetime including renewals; -1 uses the cluster's limit",
      milliseconds,
      '-1',
    )
    .action(create);
  withCommonOptions(tokens.command('list').description('list the tokens that you are authorized to describe'))
    .option('--owner-principal <type:name>', 'list only the tokens of this owner (repeatable)', collect, [])
    .action(list);
  withHmac(tokens.command('renew').description('extend the expiry time of a token'))
    .option('--renew-time-period <ms>', "time from now until expiry; -1 uses the cluster's limit", milliseconds, '-1')
    .action(async (alone: string | undefined, flags: ChangeFlags & { readonly renewTimePeriod: string }) => {
      const hmac = oneName('--hmac', alone, flags.hmac);
      const period = periodOf(flags.renewTimePeriod);
      const end = await withClient(flags, (kafka) => kafka.admin.renewDelegationToken(hmac, period));
      printDone(`The token is valid until ${end.toISOString()}.`, flags);
    });
  withHmac(tokens.command('expire').description('expire a token'))
    .option('--expiry-time-period <ms>', 'time from now until expiry; -1 expires it immediately', milliseconds, '-1')
    .action(async (alone: string | undefined, flags: ChangeFlags & { readonly expiryTimePeriod: string }) => {
      const hmac = oneName('--hmac', alone, flags.hmac);
      const period = periodOf(flags.expiryTimePeriod);
      const end = await withClient(flags, (kafka) => kafka.admin.expireDelegationToken(hmac, period));
      printDone(end === null ? 'The token has been expired.' : `The token expires at ${end.toISOString()}.`, flags);
    });
}

function withHmac(command: Command): Command {
  return withCommonOptions(command.argument('[hmac]')).option(
    '--hmac <text>',
    'HMAC of the token, as printed by "security tokens create"',
  );
}

const periodOf = (text: string) => ({ periodMs: Number(text) });

async function create(flags: CreateFlags): Promise<void> {
  const wanted = {
    owner: flags.ownerPrincipal === undefined ? undefined : principalOf(flags.ownerPrincipal),
    renewers: flags.renewerPrincipal.map(principalOf),
    maxLifetimeMs: Number(flags.maxLifeTimePeriod),
  };
  print(flags, [await withClient(flags, (kafka) => kafka.admin.createDelegationToken(wanted))]);
}

async function list(flags: ListFlags): Promise<void> {
  const owners = flags.ownerPrincipal.length === 0 ? undefined : flags.ownerPrincipal.map(principalOf);
  print(flags, await withClient(flags, (kafka) => kafka.admin.describeDelegationToken({ owners })));
}

function print(flags: CommonFlags, tokens: readonly DelegationToken[]): void {
  if (flags.json === true) return printJson(tokens);
  if (tokens.length === 0) return console.log('No tokens found that you are authorized to describe.');
  printTable(tokens, [
    { title: 'ID', value: ({ tokenId }) => tokenId },
    { title: 'HMAC', value: ({ hmac }) => hmac },
    { title: 'OWNER', value: ({ owner }) => owner },
    { title: 'RENEWERS', value: ({ renewers }) => renewers.join(', ') },
    { title: 'EXPIRES', value: ({ expiresAt }) => expiresAt.toISOString() },
    { title: 'RENEWABLE UNTIL', value: ({ renewableUntil }) => renewableUntil.toISOString() },
  ]);
}
