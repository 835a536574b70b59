/**
 * Converts an ES module chunk from esbuild into the script that node-script-loader.ts runs. esbuild splits code only
 * into ES modules, and its own conversion to CommonJS would add a getter call to every use of an import.
 */
import { parseSync, Visitor, type ImportDeclaration, type ModuleExportName, type Program } from 'oxc-parser';

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/**
 * Returns a script whose value is a function of `exports`, `require` and the script's URL and path. Imports become
 * constants, which is correct because esbuild's chunks have no import cycles.
 *
 * @throws If a function reassigns an exported variable, because an importer would keep the old value.
 */
export function chunkToScript(file: string, source: string): string {
  const { program } = parseSync(file, source, { sourceType: 'module' });
  const edits: Edit[] = [];
  const exported = new Map<string, string>();
  const replace = ({ start, end }: Omit<Edit, 'text'>, text: string): void => void edits.push({ start, end, text });
  new Visitor({
    ImportDeclaration: (node) => replace(node, importAsConstants(node)),
    ImportExpression: ({ start }) => replace({ start, end: start + 'import'.length }, '__import'),
    MetaProperty: (node) => node.meta.name === 'import' && replace(node, '({url:__url,filename:__filename})'),
    ExportDefaultDeclaration: ({ start, declaration }) =>
      replace({ start, end: declaration.start }, '__exports.default='),
    ExportNamedDeclaration: (node) => {
      for (const specifier of node.specifiers) exported.set(nameOf(specifier.exported), nameOf(specifier.local));
      replace(node, '');
    },
  }).visit(program);
  rejectReassignments(file, program, new Set(exported.values()));
  const body = edits.reduceRight((code, { start, end, text }) => code.slice(0, start) + text + code.slice(end), source);
  return (
    `(function(__exports,require,__url,__filename){"use strict";const __import=async(id)=>require(await id);${body}\n` +
    `${[...exported].map(([name, local]) => `__exports.${name}=${local};`).join('')}})`
  );
}

function importAsConstants({ source, specifiers }: ImportDeclaration): string {
  const module = `require(${source.raw})`;
  const named = specifiers.filter((specifier) => specifier.type === 'ImportSpecifier');
  const fields = named.map(({ imported, local }) => `${nameOf(imported)}:${local.name}`);
  // Chunks import each other only by name. The default export of a built-in module is the module itself.
  const whole = specifiers.filter((specifier) => specifier.type !== 'ImportSpecifier');
  return `const{${fields.join()}}=${module}${whole.map(({ local }) => `,${local.name}=${module}`).join('')};`;
}

/**
 * Comparing names is enough, because esbuild renames each local variable that would shadow a top-level one. A top-level
 * assignment, as in a library's compiled enum, is safe, because the script copies its exports at its end.
 */
function rejectReassignments(file: string, program: Program, exported: ReadonlySet<string>): void {
  let depth = 0;
  const enter = (): void => void depth++;
  const leave = (): void => void depth--;
  const check = (target: { readonly type: string; readonly name?: string }): void => {
    if (depth === 0 || target.name === undefined || !exported.has(target.name)) return;
    throw new Error(`cannot bundle ${file}: the exported variable ${target.name} is reassigned. Export a function`);
  };
  new Visitor({
    FunctionDeclaration: enter,
    'FunctionDeclaration:exit': leave,
    FunctionExpression: enter,
    'FunctionExpression:exit': leave,
    ArrowFunctionExpression: enter,
    'ArrowFunctionExpression:exit': leave,
    ClassBody: enter,
    'ClassBody:exit': leave,
    AssignmentExpression: ({ left }) => check(left),
    UpdateExpression: ({ argument }) => check(argument),
  }).visit(program);
}

function nameOf(name: ModuleExportName): string {
  return name.type === 'Identifier' ? name.name : name.value;
}
