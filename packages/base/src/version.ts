import manifest from '../package.json' with { type: 'json' };

/** The version of Tidelog. `changeset version` sets it, together with the versions of the published packages. */
export const version: string = manifest.version;
