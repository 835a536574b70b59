/** Adapts validators that implement Standard Schema version 1 (https://standardschema.dev). */
import { errorMessage } from '@tidelog/base';
import { adoptThenable } from '../thenable.ts';
import { invalidRecord, InvalidRecordError, isInvalidRecord } from './invalid-record.ts';
import type { SchemaNode } from './revive.ts';
import { zodInputSchema, type ZodValidator } from './zod-contract.ts';
import { isSynchronousZod } from './zod-sync.ts';

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type Result<Output> = { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** A validator that implements Standard Schema, such as a Zod, Valibot or ArkType schema. */
export interface StandardSchema<Output, Input = Output> {
  /** The properties that the specification defines. */
  readonly '~standard': {
    readonly version: 1;
    readonly validate: (value: unknown) => Result<Output> | Promise<Result<Output>>;
    readonly types?: { readonly input: Input } | undefined;
  };
}

export function isStandardSchema<T>(value: StandardSchema<T, unknown> | object): value is StandardSchema<T, unknown> {
  return '~standard' in value;
}

/** Returns the JSON Schema of a validator's input, or one that allows any value if the validator cannot describe it. */
export function inputSchemaOf(schema: StandardSchema<unknown, unknown>): SchemaNode {
  const { vendor, jsonSchema } = schema['~standard'] as { vendor?: string } & Partial<ZodValidator['~standard']>;
  if (jsonSchema === undefined) return {};
  try {
    if (vendor === 'zod') return zodInputSchema(schema as unknown as ZodValidator);
    return jsonSchema.input({ target: 'draft-07' });
  } catch {
    // Standard JSON Schema lets a library throw for a schema that it cannot convert.
    return {};
  }
}

/** The members of a Zod 4 schema. `_zod` is internal, so its result has no trusted type. */
interface ZodSchema<T> {
  readonly _zod: { readonly version?: { readonly major?: number }; run(input: object, context: object): unknown };
  safeParseAsync(value: unknown): Promise<{ readonly data?: T; readonly error?: { readonly issues: Issue[] } }>;
}

type Validate<T> = (value: unknown) => T | Promise<T>;

/** Returns a function that returns the schema's output, or throws an InvalidRecordError with the issues as `cause`. */
export function validatorOf<T>(schema: StandardSchema<T, unknown>): Validate<T> {
  const standard = schema['~standard'];
  const validate: Validate<T> = (value) => {
    const result = adoptThenable(standard.validate(value));
    if (!(result instanceof Promise)) return outputOf(result);
    return result.then(outputOf, (error: unknown) => {
      throw isThrownSynchronously(schema, value, error) ? invalidRecord(error) : error;
    });
  };
  const zod = schema as Partial<ZodSchema<T>>;
  const isZod = zod._zod?.version?.major === 4 && zod.safeParseAsync !== undefined;
  return isZod ? zodValidator(zod as ZodSchema<T>, validate) : validate;
}

/**
 * Zod's `validate` first tries a run that must be synchronous, and abandons the promise of an asynchronous check. If
 * that promise rejects, the process ends. A run without that constraint keeps the promise, and is still synchronous if
 * no check returns one. No public function of Zod does both. Only a success of that internal run is used: after any
 * other result, a public function decides.
 */
function zodValidator<T>(schema: ZodSchema<T>, validate: Validate<T>): Validate<T> {
  const isSuccess = (run: unknown): run is { readonly value: T } =>
    (run as { readonly issues?: unknown[] } | undefined)?.issues?.length === 0 && 'value' in (run as object);
  // The getters of a recursive schema may not work before its first use.
  let isSynchronous: boolean | undefined;
  return (value) => {
    let run;
    try {
      isSynchronous ??= isSynchronousZod(schema);
      run = schema._zod.run({ value, issues: [] }, isSynchronous ? { async: false } : {});
    } catch {
      return validate(value);
    }
    if (!(run instanceof Promise)) return isSuccess(run) ? run.value : validate(value);
    return run.then(async (result: unknown) => {
      if (isSuccess(result)) return result.value;
      const { data, error } = await schema.safeParseAsync(value);
      return outputOf(error ?? { value: data as T });
    });
  };
}

/**
 * Zod turns every exception into a rejection, even a stack overflow, and a consumer would retry that forever. Its
 * synchronous `safeParse` throws the same error only if the check has not waited for a service.
 */
function isThrownSynchronously(schema: object, value: unknown, rejection: unknown): boolean {
  try {
    (schema as { safeParse?(value: unknown): unknown }).safeParse?.(value);
    return false;
  } catch (error) {
    return errorMessage(error) === errorMessage(rejection) && isInvalidRecord(error, 'thrown');
  }
}

function outputOf<T>(result: Result<T>): T {
  if (result.issues === undefined) return result.value;
  const texts = Array.from(result.issues, (issue) => {
    const keys = keysOf(issue);
    return keys.length === 0 ? issue.message : `${keys.join('.')}: ${issue.message}`;
  });
  throw new InvalidRecordError(`The value does not match the schema: ${texts.join('; ')}`, { cause: result.issues });
}

/** Returns the field names in the paths of a validation error's issues. */
export function rejectedNamesOf(error: unknown): string[] {
  const issues = error instanceof InvalidRecordError && Array.isArray(error.cause) ? (error.cause as Issue[]) : [];
  return Array.from(issues, keysOf).flat();
}

function keysOf({ path = [] }: Issue): string[] {
  return Array.from(path, (step) => String(typeof step === 'object' ? step.key : step));
}
