/**
 * Collects what the tidy tests need to know about a source file. It analyzes the syntax tree, so a string or a comment
 * is never mistaken for code.
 */
import { parseSync, Visitor } from 'oxc-parser';

export interface FileMeasure {
  readonly path: string;
  readonly longestLine: number;
  /** The specifiers of static imports, re-exports, dynamic imports and `import()` types. */
  readonly imports: readonly string[];
}

export function measureFile(path: string, text: string): FileMeasure {
  const parsed = parseSync(path, text);
  const { staticImports, staticExports, dynamicImports } = parsed.module;
  const exported = staticExports.flatMap(({ entries }) => entries);
  const imports = [
    ...[...staticImports, ...exported].flatMap(({ moduleRequest }) => moduleRequest?.value ?? []),
    ...dynamicImports.map(({ moduleRequest }) => text.slice(moduleRequest.start + 1, moduleRequest.end - 1)),
  ];
  if (text.includes('import('))
    new Visitor({ TSImportType: ({ source }) => void imports.push(source.value) }).visit(parsed.program);
  return {
    path,
    longestLine: Math.max(...text.split('\n').map((row) => row.length)),
    imports,
  };
}

/** Returns the string literals of a file and the fixed parts of its template literals. */
export function stringsOf(path: string, text: string): string[] {
  const strings: string[] = [];
  const visitor = new Visitor({
    Literal({ value }) {
      if (typeof value === 'string') strings.push(value);
    },
    TemplateElement({ value }) {
      strings.push(value.raw);
    },
  });
  visitor.visit(parseSync(path, text).program);
  return strings;
}
