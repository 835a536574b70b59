/** `tidelog tokens`: delegation tokens, with the options of kafka-delegation-tokens. */
import type { DelegationToken } from '@tidelog/client';
import type { Command } from 'commander';
import { principalOf } from '../support/acl-options.ts';
import {
  collect,
  oneName,
  wholeNumber,
  withClient,
  withCommonOptions,
  type CommonFlags,
} from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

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
  tidelog tokens create --renewer-principal User:scheduler --command-config alice.properties
  tidelog tokens renew 'd2hhdGV2ZXI=' --command-config scheduler.properties
  tidelog tokens expire 'd2hhdGV2ZXI=' --command-config alice.properties

Who has a token logs in by SCRAM as its owner: sasl.jaas.config=
  org.apache.kafka.common.security.scram.ScramLoginModule required username="<id>" password="<hmac>" tokenauth="true";`;

export function addTokens(program: Command): void {
  const tokens = program
    .command('tokens')
    .description('delegation tokens: logins for a time, for jobs that must not know a password')
    .addHelpText('after', examples);
  withCommonOptions(tokens.command('create').description('issue one, for yourself or for somebody else'))
    .option('--owner-principal <type:name>', 'as whom its holder acts; needs CreateTokens on that user')
    .option('--renewer-principal <type:name>', 'who else may renew and end it (repeatable)', collect, [])
    .option(
      '--max-life-time-period <ms>',
      'until when it can be renewed; -1 is as long as the cluster allows',
      wholeNumber,
      '-1',
    )
    .action(create);
  withCommonOptions(tokens.command('list').description('show your tokens, and those that you may see'))
    .option('--owner-principal <type:name>', 'only those of this one (repeatable)', collect, [])
    .action(list);
  withHmac(tokens.command('renew').description('let a token live longer'))
    .option('--renew-time-period <ms>', 'from now on; -1 is as long as the cluster allows', wholeNumber, '-1')
    .action(async (alone: string | undefined, flags: ChangeFlags & { readonly renewTimePeriod: string }) => {
      const hmac = oneName('--hmac', alone, flags.hmac);
      const period = periodOf(flags.renewTimePeriod);
      const end = await withClient(flags, (kafka) => kafka.admin.renewDelegationToken(hmac, period));
      printDone(`The token is valid until ${end.toISOString()}.`, flags);
    });
  withHmac(tokens.command('expire').description('end the life of a token'))
    .option('--expiry-time-period <ms>', 'from now on; -1 is at once', wholeNumber, '-1')
    .action(async (alone: string | undefined, flags: ChangeFlags & { readonly expiryTimePeriod: string }) => {
      const hmac = oneName('--hmac', alone, flags.hmac);
      const period = periodOf(flags.expiryTimePeriod);
      const end = await withClient(flags, (kafka) => kafka.admin.expireDelegationToken(hmac, period));
      printDone(end === null ? 'The token is gone.' : `The token ends at ${end.toISOString()}.`, flags);
    });
}

function withHmac(command: Command): Command {
  return withCommonOptions(command.argument('[hmac]')).option('--hmac <text>', 'of the token, as create prints it');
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
  if (tokens.length === 0) return console.log('There are none that you may see.');
  printTable(tokens, [
    { title: 'ID', value: ({ tokenId }) => tokenId },
    { title: 'HMAC', value: ({ hmac }) => hmac },
    { title: 'OWNER', value: ({ owner }) => owner },
    { title: 'RENEWERS', value: ({ renewers }) => renewers.join(', ') },
    { title: 'EXPIRES', value: ({ expiresAt }) => expiresAt.toISOString() },
    { title: 'RENEWABLE UNTIL', value: ({ renewableUntil }) => renewableUntil.toISOString() },
  ]);
}
