/** Builds the public API report of a published package from the entry point of its published types. */
import { dirname, sep } from 'node:path';
import { exportedNames, loadModule, resolveExport, resolveName, type Declared } from './modules.ts';
import { docCommentOf, signatureOf } from './signatures.ts';

export interface ApiReport {
  /**
   * The report's text. It lists the signatures of all exports, followed by the unexported types that those signatures
   * mention.
   */
  readonly text: string;
  /** The names of the exports and public members that have no doc comment. Inherited members are included. */
  readonly undocumented: readonly string[];
}

export function reportOf(packageName: string, entry: string): ApiReport {
  const index = loadModule(entry);
  const exports = exportedNames(index)
    .toSorted()
    .map((name) => ({ name, declarations: resolveExport(index, name) }));
  const exported = exports.flatMap(({ declarations }) => declarations);
  const sections = [
    `# Public API of ${packageName}. Generated; see public-api.test.ts.`,
    ...exports.flatMap(({ name, declarations }) => {
      if (declarations.length === 0) return [`export { ${name} }`];
      return declarations.map((one) => `export ${one.name === name ? '' : `(as ${name}) `}${print(one)}`);
    }),
    '# Types that are not exported but appear in the signatures above',
    ...referencedBy(exported, dirname(entry)).map(print).toSorted(),
  ];
  const undocumented = exports.flatMap(({ name, declarations }) => {
    const isDocumented = declarations.some(({ module, statement }) => docCommentOf(module, statement) !== undefined);
    return [...(isDocumented ? [] : [name]), ...declarations.flatMap(undocumentedMembersOf)];
  });
  return { text: `${sections.join('\n\n')}\n`, undocumented: [...new Set(undocumented)] };
}

function print(declared: Declared): string {
  return signatureOf(declared).lines.map(wrap).join('\n');
}

/** Breaks a long signature at spaces, so that a change to it is visible in a diff. */
function wrap(line: string): string {
  return line.replaceAll(/(.{1,110})(?: (?=.)|$)/g, '$1\n      ').trimEnd();
}

/** Returns the other declarations under `directory` that the signatures of `roots` mention, directly or indirectly. */
function referencedBy(roots: readonly Declared[], directory: string): Declared[] {
  const seen = new Map(roots.map((declared) => [declared.node, declared]));
  // A Map iterator also visits the entries that are added during the loop.
  for (const declared of seen.values()) {
    for (const name of signatureOf(declared).references) {
      for (const found of resolveName(declared.module, name)) {
        if (found.module.path.startsWith(directory + sep) && !seen.has(found.node)) seen.set(found.node, found);
      }
    }
  }
  return [...seen.values()].filter((declared) => !roots.includes(declared));
}

function undocumentedMembersOf(declared: Declared): string[] {
  const { undocumentedMembers, bases } = signatureOf(declared);
  return [
    ...undocumentedMembers.map((member) => `${declared.name}.${member}`),
    ...bases.flatMap((base) => resolveName(declared.module, base)).flatMap(undocumentedMembersOf),
  ];
}
