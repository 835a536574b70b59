/**
 * Reduces a declaration to its public signature by removing comments, function bodies, and private or `@internal`
 * members.
 */
import type { Node } from 'oxc-parser';
import type { Declared, Module } from './modules.ts';

export interface Signature {
  /** The declaration's head, followed by one line per public member. */
  readonly lines: readonly string[];
  /** The names of the types that the signature mentions. */
  readonly references: ReadonlySet<string>;
  /** The names of the classes and interfaces that the declaration extends. */
  readonly bases: readonly string[];
  /** The public members that need a doc comment and have none. */
  readonly undocumentedMembers: readonly string[];
}

export function signatureOf({ module, node }: Declared): Signature {
  const references = new Set<string>();
  const print = (part: Node, end = part.end): string => printSignature(module, part, end, references);
  if (node.type !== 'ClassDeclaration' && node.type !== 'TSInterfaceDeclaration') {
    return { lines: [print(node)], references, bases: [], undocumentedMembers: [] };
  }
  const all: readonly Node[] = node.body.body;
  const members = all.filter(
    (member, index) => isPublic(module, member) && !implementsOverloads(member, all[index - 1]),
  );
  const extended = 'extends' in node ? node.extends.map((base) => base.expression) : [node.superClass];
  const bases = extended.flatMap((base) => (base?.type === 'Identifier' ? [base.name] : []));
  for (const base of bases) references.add(base);
  return {
    lines: [print(node, node.body.start), ...members.map((member) => `  ${print(member)}`)],
    references,
    bases,
    undocumentedMembers: members
      .filter((member) => needsDocComment(member) && docCommentOf(module, member) === undefined)
      .map((member) => ('key' in member ? module.text.slice(member.key.start, member.key.end) : member.type)),
  };
}

/** Returns the doc comment attached to a node. A blank line detaches a comment, as it does for a file header. */
export function docCommentOf({ text, comments }: Module, node: Node): string | undefined {
  let start = node.start;
  for (const comment of comments.filter(({ end }) => end <= node.start).toReversed()) {
    if (!/^\n? *$/.test(text.slice(comment.end, start))) return undefined;
    if (comment.type === 'Block' && comment.value.startsWith('*')) return comment.value;
    // Skip a lint directive between the doc comment and the declaration.
    start = comment.start;
  }
  return undefined;
}

function isPublic(module: Module, member: Node): boolean {
  if (member.type === 'StaticBlock' || ('key' in member && member.key.type === 'PrivateIdentifier')) return false;
  if ('accessibility' in member && member.accessibility === 'private') return false;
  return docCommentOf(module, member)?.includes('@internal') !== true;
}

/**
 * Returns true if the member is the implementation of an overloaded method. Callers see only the overloads, so its
 * signature is not public API.
 */
function implementsOverloads(member: Node, previous: Node | undefined): boolean {
  if (member.type !== 'MethodDefinition' || previous?.type !== 'MethodDefinition') return false;
  return member.value.body !== null && previous.value.body === null;
}

/**
 * Returns true if the member needs its own doc comment. An override inherits its documentation, and the type's own
 * comment covers constructors and index signatures.
 */
function needsDocComment(member: Node): boolean {
  if (member.type === 'TSIndexSignature' || ('override' in member && member.override)) return false;
  return member.type !== 'MethodDefinition' || member.kind !== 'constructor';
}

/** Prints a node up to `end` on one line, and adds the type names in the printed text to `references`. */
function printSignature({ text, comments }: Module, root: Node, end: number, references: Set<string>): string {
  const omitted: Range[] = comments.filter((comment) => comment.start >= root.start && comment.end <= end);
  const visit = (node: Node): void => {
    if (node.start >= end || omitted.some((range) => node.start >= range.start && node.end <= range.end)) return;
    const implementation = implementationOf(node);
    if (implementation !== undefined) omitted.push(implementation);
    if (node.type === 'TSTypeReference' && node.typeName.type === 'Identifier') references.add(node.typeName.name);
    for (const child of Object.values(node).flat()) if (isNode(child)) visit(child);
  };
  visit(root);
  let printed = '';
  let position = root.start;
  for (const range of omitted.toSorted((one, other) => one.start - other.start)) {
    printed += text.slice(position, range.start);
    position = Math.max(position, range.end);
  }
  printed += text.slice(position, end);
  // Remove the effects of line wrapping, so that reformatting does not change the report.
  return printed
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/[,;]? ?([)\]])|([([]) /g, '$1$2')
    .replaceAll(/[,;] }/g, ' }')
    .replace('= | ', '= ')
    .replace(/[ ;]+$/, '');
}

interface Range {
  readonly start: number;
  readonly end: number;
}

/**
 * Returns the source range to leave out of a signature: a function body, or the initializer of a declaration that has
 * an explicit type.
 */
function implementationOf(node: Node): Range | undefined {
  const after = ({ end }: Range): Range => ({ start: end, end: node.end });
  switch (node.type) {
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return node.returnType ? after(node.returnType) : (node.body ?? undefined);
    case 'PropertyDefinition':
      return node.typeAnnotation ? after(node.typeAnnotation) : undefined;
    case 'VariableDeclarator':
      return node.id.typeAnnotation ? after(node.id) : undefined;
    case 'CallExpression':
      // Keep only the first argument of a call. In a call such as `api('Fetch', { ... })`, the second argument is a
      // whole wire schema.
      return node.arguments[0] && { start: node.arguments[0].end, end: node.end - 1 };
    default:
      return undefined;
  }
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && 'type' in value && 'start' in value;
}
