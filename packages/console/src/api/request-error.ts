/** An error that the admin API returns to the caller with its HTTP status and message. */
export class RequestError extends Error {
  readonly statusCode: number;
  readonly code: string;

  constructor(statusCode: number, code: string, message: string) {
    super(message);
    this.statusCode = statusCode;
    this.code = code;
  }
}

/** Runs a parser of typed input, and turns its error into a response with status 400. */
export function parsed<T>(parse: (text: string) => T, text: string): T {
  try {
    return parse(text);
  } catch (error) {
    throw new RequestError(400, 'INVALID_REQUEST', (error as Error).message);
  }
}
