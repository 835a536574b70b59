/** The terms that differ between consumer groups and share groups. */

const consumerTerms = {
  section: 'groups',
  sectionTitle: 'Consumer groups',
  offset: 'Committed offset',
  deletion: "This deletes the group's committed offsets. Consumers that rejoin start according to auto.offset.reset.",
};

const shareTerms: typeof consumerTerms = {
  section: 'queues',
  sectionTitle: 'Share groups',
  offset: 'Start offset',
  deletion:
    "This deletes the group's start offsets and acknowledgements. Consumers that rejoin start according to " +
    'share.auto.offset.reset.',
};

export const termsOf = (groupType: string | undefined): typeof consumerTerms =>
  groupType === 'share' ? shareTerms : consumerTerms;
