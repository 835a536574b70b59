/** Prints a file as source text, in the layout of Confluent's registry. The order of the messages is preserved. */
import * as wkt from '@bufbuild/protobuf/wkt';
import { FieldDescriptorProto_Label as Label, FieldDescriptorProto_Type as Type } from '@bufbuild/protobuf/wkt';
import type { StepBudget } from '../format.ts';
import { quote, scalarNames } from './scalars.ts';
import { type Element, isInOneof, maxEnumNumber, maxFieldNumber, type Option } from './source-file.ts';
import { type OptionValue, sortBy, type SourceFile } from './source-file.ts';

type FieldProto = wkt.FieldDescriptorProto;

/** A line, or a block whose body consists of sections that are separated by empty lines. */
type Statement = string | { readonly head: string; readonly sections: readonly Statement[][] };

/** The messages of one scope by name, with their indexes. */
type Siblings = Map<string, { readonly message: wkt.DescriptorProto; readonly index: number }>;

export function print(file: SourceFile, budget: StepBudget): string {
  return new Printer(file, budget).print();
}

export function isGroup(field: FieldProto): boolean {
  return field.type === Type.GROUP;
}

function groupOf(field: FieldProto, siblings: Siblings) {
  return isGroup(field) ? siblings.get(field.typeName.slice(field.typeName.lastIndexOf('.') + 1)) : undefined;
}

function typeOf(field: FieldProto): string {
  return field.typeName || scalarNames.get(field.type)!;
}

function visibilityOf({ visibility }: wkt.DescriptorProto | wkt.EnumDescriptorProto): string {
  if (visibility === wkt.SymbolVisibility.VISIBILITY_EXPORT) return 'export ';
  return visibility === wkt.SymbolVisibility.VISIBILITY_LOCAL ? 'local ' : '';
}

function range(first: number, last: number, max: number): string {
  return first === last ? `${first}` : `${first} to ${last === max ? 'max' : last}`;
}

class Printer {
  readonly #file: SourceFile;
  readonly #budget: StepBudget;
  readonly #mapEntries: Set<wkt.DescriptorProto>;
  readonly #lines: string[] = [];

  constructor(file: SourceFile, budget: StepBudget) {
    this.#file = file;
    this.#budget = budget;
    this.#mapEntries = new Set(file.maps.values());
  }

  print(): string {
    const { proto } = this.#file;
    const edition = wkt.Edition[proto.edition]?.replace('EDITION_', '') ?? `${proto.edition}`;
    const header =
      proto.syntax === 'editions' ? `edition = ${quote(edition)};` : `syntax = ${quote(proto.syntax || 'proto2')};`;
    const modifiers = new Map<number, string>();
    for (const index of proto.weakDependency) modifiers.set(index, 'weak ');
    for (const index of proto.publicDependency) modifiers.set(index, 'public ');
    const imports = [
      ...proto.dependency.map((name, index) => `import ${modifiers.get(index) ?? ''}${quote(name)};`),
      ...proto.optionDependency.map((name) => `import option ${quote(name)};`),
    ];
    const sections = [
      proto.package ? [header, `package ${proto.package};`] : [header],
      imports,
      this.#optionStatements(proto),
      ...this.#members(proto),
      proto.service.map((service) => this.#service(service)),
    ];
    this.#emit(sections, '');
    return `${this.#lines.join('\n')}\n`;
  }

  #emit(sections: readonly Statement[][], indent: string): void {
    const line = (text: string): void => {
      this.#budget.spend(1 + ((indent.length + text.length) >> 5));
      this.#lines.push(text === '' ? indent.slice(2) : indent + text);
    };
    for (const [index, section] of sections.filter((statements) => statements.length > 0).entries()) {
      if (index > 0) line('');
      for (const statement of section) {
        if (typeof statement === 'string') line(statement);
        else if (statement.sections.every((body) => body.length === 0)) line(`${statement.head} {}`);
        else {
          line(`${statement.head} {`);
          this.#emit(statement.sections, `${indent}  `);
          line('}');
        }
      }
    }
  }

  #option({ name, value }: Option, separator: string): string {
    const text = `${name.join('.')}${separator}${this.#value(value)}`;
    // A list repeats its name for each item, and a list of extension ranges repeats its options.
    this.#budget.spend(1 + (text.length >> 5));
    return text;
  }

  #value(value: OptionValue): string {
    if (typeof value === 'string') return value;
    if (Buffer.isBuffer(value)) return quote(value);
    return value.length === 0 ? '{}' : `{ ${value.map((field) => this.#option(field, ': ')).join(', ')} }`;
  }

  #optionStatements(element: Element): string[] {
    return this.#file.options.get(element)?.map((option) => `option ${this.#option(option, ' = ')};`) ?? [];
  }

  #bracketedOptions(element: Element): string {
    const options = this.#file.options.get(element) ?? [];
    return options.length === 0 ? '' : ` [${options.map((option) => this.#option(option, ' = ')).join(', ')}]`;
  }

  #reserved(owner: wkt.DescriptorProto | wkt.EnumDescriptorProto): string[] {
    const ranges = owner.reservedRange.map(({ start, end }) =>
      'value' in owner ? range(start, end, maxEnumNumber) : range(start, end - 1, maxFieldNumber),
    );
    const names = owner.reservedName.map((name) => (this.#file.proto.syntax === 'editions' ? name : quote(name)));
    return [ranges, names].filter((list) => list.length > 0).map((list) => `reserved ${list.join(', ')};`);
  }

  #message(head: string, message: wkt.DescriptorProto): Statement {
    const extensionRanges = message.extensionRange.map(
      (it) => `extensions ${range(it.start, it.end - 1, maxFieldNumber)}${this.#bracketedOptions(it)};`,
    );
    const sections = [this.#reserved(message), this.#optionStatements(message), extensionRanges];
    return { head, sections: [...sections, ...this.#members(message)] };
  }

  /** Returns the sections for the fields, the oneofs, the types and the extensions of a file or a message. */
  #members(parent: wkt.FileDescriptorProto | wkt.DescriptorProto): Statement[][] {
    const [messages, fields] = 'field' in parent ? [parent.nestedType, parent.field] : [parent.messageType, []];
    const siblings: Siblings = new Map(messages.map((message, index) => [message.name, { message, index }]));
    const groups = new Set([...fields, ...parent.extension].map((field) => groupOf(field, siblings)?.message));
    const extend = (field: FieldProto): Statement => ({
      head: `extend ${field.extendee}`,
      sections: [[this.#field(field, siblings)]],
    });
    // A group declares a message, so the statements that declare messages are printed in the order of the indexes.
    const pending = messages.flatMap((message, index) => {
      if (groups.has(message) || this.#mapEntries.has(message)) return [];
      return [{ index, statement: this.#message(`${visibilityOf(message)}message ${message.name}`, message) }];
    });
    for (const field of parent.extension.filter(isGroup)) {
      pending.push({ index: groupOf(field, siblings)!.index, statement: extend(field) });
    }
    sortBy(pending, ({ index }) => -index);
    const plain: Statement[] = [];
    const oneofs = fields.some(isGroup) ? plain : [];
    for (const [key, members] of Map.groupBy(fields, (field) => (isInOneof(field) ? field.oneofIndex : field))) {
      const group = members.find(isGroup);
      const index = group ? groupOf(group, siblings)!.index : -1;
      while ((pending.at(-1)?.index ?? Infinity) < index) plain.push(pending.pop()!.statement);
      const body = members.map((field) => this.#field(field, siblings));
      const oneof = typeof key === 'number' && (parent as wkt.DescriptorProto).oneofDecl[key];
      if (oneof) oneofs.push({ head: `oneof ${oneof.name}`, sections: [this.#optionStatements(oneof), body] });
      else plain.push(body[0]!);
    }
    const types = [...pending.reverse().map((it) => it.statement), ...parent.enumType.map((it) => this.#enum(it))];
    return [plain, oneofs === plain ? [] : oneofs, types, parent.extension.filter((it) => !isGroup(it)).map(extend)];
  }

  #field(field: FieldProto, siblings: Siblings): Statement {
    const tail = `= ${field.number}${this.#bracketedOptions(field)}`;
    const entry = this.#file.maps.get(field);
    if (entry) return `map<${entry.field.map(typeOf).join(', ')}> ${field.name} ${tail};`;
    const isProto2 = (this.#file.proto.syntax || 'proto2') === 'proto2';
    let label = field.proto3Optional || (isProto2 && !isInOneof(field)) ? 'optional ' : '';
    if (field.label === Label.REQUIRED) label = 'required ';
    if (field.label === Label.REPEATED) label = 'repeated ';
    const group = groupOf(field, siblings)?.message;
    if (group) return this.#message(`${label}group ${group.name} ${tail}`, group);
    return `${label}${typeOf(field)} ${field.name} ${tail};`;
  }

  #enum(type: wkt.EnumDescriptorProto): Statement {
    const values = type.value.map((value) => `${value.name} = ${value.number}${this.#bracketedOptions(value)};`);
    const sections = [this.#reserved(type), this.#optionStatements(type), values];
    return { head: `${visibilityOf(type)}enum ${type.name}`, sections };
  }

  #service(service: wkt.ServiceDescriptorProto): Statement {
    const methods = service.method.map((method) => {
      const input = `${method.clientStreaming ? 'stream ' : ''}${method.inputType}`;
      const output = `${method.serverStreaming ? 'stream ' : ''}${method.outputType}`;
      const head = `rpc ${method.name} (${input}) returns (${output})`;
      const options = this.#optionStatements(method);
      return options.length === 0 ? `${head};` : { head, sections: [options] };
    });
    return { head: `service ${service.name}`, sections: [this.#optionStatements(service), methods] };
  }
}
