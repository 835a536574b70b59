/** Resolves exported and imported names to their declarations, following re-exports across workspace packages. */
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseSync, type Comment, type Declaration, type Node, type Program } from 'oxc-parser';

const packagesDirectory = resolve(import.meta.dirname, '../../packages');

export interface Module {
  readonly path: string;
  readonly text: string;
  readonly program: Program;
  readonly comments: readonly Comment[];
}

/** A top-level declaration. One name can have several, such as a constant and a type, or function overloads. */
export interface Declared {
  readonly module: Module;
  readonly name: string;
  readonly node: Declaration;
  /** The enclosing statement, including any `export` keyword. The doc comment precedes it. */
  readonly statement: Node;
}

const modules = new Map<string, Module>();

export function loadModule(path: string): Module {
  let module = modules.get(path);
  if (module === undefined) {
    const text = readFileSync(path, 'utf8');
    const { program, comments } = parseSync(path, text);
    module = { path, text, program, comments };
    modules.set(path, module);
  }
  return module;
}

/** Returns the names that a module exports. */
export function exportedNames(module: Module): string[] {
  const names = module.program.body.flatMap((statement) => {
    if (statement.type === 'ExportAllDeclaration') {
      const target = importedModule(module, statement.source.value);
      return target === undefined ? [] : exportedNames(target);
    }
    if (statement.type !== 'ExportNamedDeclaration') return [];
    return nameOf(statement.declaration) ?? statement.specifiers.map(({ exported }) => identifierText(exported));
  });
  return [...new Set(names)];
}

/** Returns the declarations of an exported name, or none if it comes from outside the workspace. */
export function resolveExport(module: Module, name: string): Declared[] {
  for (const statement of module.program.body) {
    if (statement.type === 'ExportAllDeclaration') {
      const found = resolveFrom(module, statement.source.value, name);
      if (found.length > 0) return found;
    } else if (statement.type === 'ExportNamedDeclaration') {
      if (nameOf(statement.declaration) === name) return resolveName(module, name);
      const specifier = statement.specifiers.find(({ exported }) => identifierText(exported) === name);
      if (specifier === undefined) continue;
      const local = identifierText(specifier.local);
      return statement.source ? resolveFrom(module, statement.source.value, local) : resolveName(module, local);
    }
  }
  return [];
}

/** Returns the declarations of a name in a module's top-level scope, whether it is declared there or imported. */
export function resolveName(module: Module, name: string): Declared[] {
  return module.program.body.flatMap((statement): Declared[] => {
    if (statement.type === 'ImportDeclaration') {
      const specifier = statement.specifiers.find(({ local }) => local.name === name);
      if (specifier?.type !== 'ImportSpecifier') return [];
      return resolveFrom(module, statement.source.value, identifierText(specifier.imported));
    }
    const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    return nameOf(node) === name ? [{ module, name, node: node as Declaration, statement }] : [];
  });
}

function resolveFrom(importer: Module, specifier: string, name: string): Declared[] {
  const target = importedModule(importer, specifier);
  return target === undefined ? [] : resolveExport(target, name);
}

function importedModule(importer: Module, specifier: string): Module | undefined {
  if (specifier.startsWith('.')) return loadModule(join(dirname(importer.path), specifier));
  const name = /^@tidelog\/([\w-]+)$/.exec(specifier)?.[1];
  return name === undefined ? undefined : loadModule(join(packagesDirectory, name, 'src/index.ts'));
}

function nameOf(node: Node | null): string | undefined {
  if (node === null) return undefined;
  const named = node.type === 'VariableDeclaration' ? node.declarations[0] : node;
  return named !== undefined && 'id' in named && named.id?.type === 'Identifier' ? named.id.name : undefined;
}

function identifierText(node: { readonly name: string } | { readonly value: string }): string {
  return 'name' in node ? node.name : node.value;
}
