import type { DiskFile } from '@tidelog/base';

/** Runs `use` with the file once it is open, and closes the file afterward. */
export async function withFile<T>(opening: Promise<DiskFile>, use: (file: DiskFile) => Promise<T>): Promise<T> {
  const file = await opening;
  try {
    return await use(file);
  } finally {
    await file.closeAsync();
  }
}
