/**
 * Words and phrases that the project does not use, each with the standard term to write instead. List a word only if it
 * is always wrong. Otherwise authors would have to work around the check in sentences where the word is correct.
 */

export interface GlossaryEntry {
  /** A regular expression for the whole word or phrase. Matching ignores case. */
  readonly avoid: string;
  readonly use: string;
}

export const glossary: readonly GlossaryEntry[] = [
  {
    avoid: 'nobody|somebody|anybody|everybody|whoever',
    use: 'the name of the subject',
  },
  { avoid: 'himself|he|his', use: 'the name of the subject' },
  { avoid: 'anew', use: 'again, recreated, rebuilt' },
  { avoid: 'mend|mends|mended|mending', use: 'fix, repair' },
  { avoid: '(?<!connection )refus(?:e|es|ed|ing|al|als)(?! (?:the |a )?connections?)', use: 'reject, error, deny' },
  { avoid: 'under way', use: 'in flight, in progress' },
  { avoid: 'for good', use: 'permanently' },
  { avoid: '(?:go|goes|going|went) on', use: 'continue, resume' },
  { avoid: '(?:give|gives|giving|gave|given) up', use: 'abort, time out, revoke, stop retrying' },
  { avoid: '(?:stand|stands|standing|stood) still', use: 'stall, pause' },
  { avoid: '(?:ask|asks|asked|asking) again', use: 'retry' },
  { avoid: '(?:hear|hears|heard) of', use: 'receive, learn of, be notified of' },
  { avoid: '(?:give|gives|giving) the loop back', use: 'yield' },
  { avoid: 'parted from', use: 'diverged from' },
  { avoid: 'damaged|rot|rotten', use: 'corrupt, corruption' },
  { avoid: 'unfit', use: 'degraded' },
  { avoid: 'the gate', use: 'CI' },
  { avoid: 'house rules', use: 'code rules' },
  { avoid: '(?:logs|logged|logging) in (?:at|as|by)|log in (?:at|as|by)', use: 'authenticate' },
  { avoid: 'who may do what', use: 'authorization' },
  { avoid: 'held back|left alone', use: 'throttled, delayed, unchanged' },
  { avoid: '(?:call|calls|called|calling) off', use: 'cancel' },
  { avoid: '(?:take|takes|taking|took) a broker out', use: 'decommission a broker' },
  { avoid: 'one after the other', use: 'sequentially, rolling' },
  { avoid: '(?:is|are) (?:not )?well(?![ -](?:below|above|within|formed|known))', use: 'is healthy' },
  { avoid: 'dear|dearer', use: 'expensive' },
  { avoid: 'enlarge|enlarges|enlarged', use: 'add partitions, grow' },
  { avoid: 'fail-overs?', use: 'failover' },
  {
    avoid: 'behaviours?|colours?|neighbours?|(?:authori|recogni|initiali|finali)s(?:e|es|ed|ation)',
    use: 'American spelling',
  },
];
