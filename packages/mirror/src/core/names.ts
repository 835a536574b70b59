/** The names of a mirror's own resources. Each prefix is followed by the mirror's `--name`. */

/** The journal's topic and transactional ID. */
export const journalPrefix = '_tidelog_mirror_';
/** The group as which the mirror commits its progress on the source. */
export const groupPrefix = 'tidelog-mirror-';
