/**
 * Contract tests that both the Node.js and the simulated `Disk` must pass. They cover only behavior that callers rely
 * on. Crash behavior is tested separately for the simulated disk.
 */
import { expect, test } from 'vitest';
import { DiskError, durableBlockBytes, type Disk } from '../world/world.ts';

/** Registers the contract tests. `makeDisk` returns a new disk and an existing, empty directory on it. */
export function testDiskContract(name: string, makeDisk: () => { readonly disk: Disk; readonly root: string }): void {
  test(`${name}: written data can be read back from any position`, async () => {
    const { disk, root } = makeDisk();
    const file = disk.open(`${root}/a`, 'write');
    file.write([Buffer.from('hello '), Buffer.from('wide '), Buffer.from('world')], 0);
    await file.writeAsync([Buffer.from('!'), Buffer.from('?')], 16);
    expect(file.size()).toBe(18);
    expect(file.read(6, 4).toString()).toBe('wide');
    expect((await file.readAsync(11, 100)).toString()).toBe('world!?');
    const given = Buffer.alloc(12, '-');
    expect((await file.readAsync(11, 5, given)).toString()).toBe('world');
    expect(given.toString()).toBe('world-------');
    expect((await file.readAsync(16, 12, given)).toString()).toBe('!?');
    expect(file.read(18, 10).length).toBe(0);
    file.close();
    expect(disk.readFile(`${root}/a`).toString()).toBe('hello wide world!?');
  });

  test(`${name}: a write of thousands of small buffers is complete`, () => {
    const { disk, root } = makeDisk();
    const pieces = Array.from({ length: 3000 }, (_, i) => Buffer.alloc(1 + (i % 90), i));
    const file = disk.open(`${root}/many`, 'write');
    file.write(pieces, 10);
    file.close();
    expect(disk.readFile(`${root}/many`).subarray(10).equals(Buffer.concat(pieces))).toBe(true);
  });

  test.for(['aligned', 'unaligned'])(`${name}: a durable file takes blocks from %s memory`, async (alignment) => {
    const { disk, root } = makeDisk();
    const bytes = 2 * durableBlockBytes;
    const aligned = disk.allocateBlocks?.(bytes + 1) ?? Buffer.alloc(bytes + 1);
    const memory = alignment === 'aligned' ? aligned.subarray(0, bytes) : aligned.subarray(1);
    const file = await disk.openAsync(`${root}/journal`, 'durable');
    await file.writeAsync([memory.fill('a')], 0);
    await file.writeAsync([memory.fill('b')], durableBlockBytes);
    await file.closeAsync();
    expect(disk.readFile(`${root}/journal`).toString()).toBe('a'.repeat(durableBlockBytes) + 'b'.repeat(bytes));
  });

  test(`${name}: reserving and freeing space changes neither the content nor the modification time`, async () => {
    const { disk, root } = makeDisk();
    const file = disk.open(`${root}/segment`, 'write');
    file.reserve?.(0, 1_000_000);
    file.write([Buffer.from('abc')], 0);
    const before = disk.stat(file.path);
    await file.unreserve?.();
    file.close();
    expect([before?.size, disk.readFile(file.path).toString()]).toEqual([3, 'abc']);
    expect(Math.abs((disk.stat(file.path)?.modifiedMs ?? NaN) - (before?.modifiedMs ?? NaN))).toBeLessThanOrEqual(1);
  });

  test(`${name}: write mode keeps existing content, and read mode requires the file to exist`, () => {
    const { disk, root } = makeDisk();
    const file = disk.open(`${root}/b`, 'write');
    file.write([Buffer.from('abc')], 0);
    file.truncate(2);
    file.close();
    const again = disk.open(`${root}/b`, 'write');
    expect(again.size()).toBe(2);
    again.close();
    expect(() => disk.open(`${root}/none`, 'read')).toThrow(DiskError);
    expect(codeOf(() => disk.open(`${root}/none`, 'read'))).toBe('ENOENT');
    expect(codeOf(() => disk.readFile(`${root}/none`))).toBe('ENOENT');
  });

  test(`${name}: files and directories can be listed, renamed and removed`, async () => {
    const { disk, root } = makeDisk();
    disk.makeDirectory(`${root}/x/y`);
    disk.replaceFile(`${root}/x/y/f`, Buffer.from('1'));
    disk.replaceFile(`${root}/x/y/f`, Buffer.from('2'));
    disk.rename(`${root}/x/y`, `${root}/x/z`);
    expect(disk.list(`${root}/x`)).toEqual(['z']);
    expect(disk.list(`${root}/x/z`)).toEqual(['f']);
    expect(disk.readFile(`${root}/x/z/f`).toString()).toBe('2');
    expect(disk.stat(`${root}/x/z`)?.isDirectory).toBe(true);
    expect(disk.stat(`${root}/x/z/f`)).toMatchObject({ size: 1, isDirectory: false });
    expect(disk.stat(`${root}/x/y`)).toBeUndefined();
    await disk.syncDirectory(`${root}/x`);
    disk.remove(`${root}/x/z/f`);
    expect(codeOf(() => disk.remove(`${root}/x/z/f`))).toBe('ENOENT');
    disk.removeDirectory(`${root}/x`);
    disk.removeDirectory(`${root}/x`);
    expect(disk.list(root)).toEqual([]);
  });

  test(`${name}: files and directories can be removed asynchronously`, async () => {
    const { disk, root } = makeDisk();
    disk.makeDirectory(`${root}/x/y`);
    disk.replaceFile(`${root}/x/y/f`, Buffer.from('1'));
    disk.replaceFile(`${root}/g`, Buffer.from('2'));
    await disk.removeAsync(`${root}/g`);
    await expect(disk.removeAsync(`${root}/g`)).rejects.toMatchObject({ code: 'ENOENT' });
    await disk.removeDirectoryAsync(`${root}/x`);
    await disk.removeDirectoryAsync(`${root}/x`);
    expect(disk.list(root)).toEqual([]);
  });

  test(`${name}: files can be created, truncated, replaced, renamed and read asynchronously`, async () => {
    const { disk, root } = makeDisk();
    await disk.makeDirectoryAsync(`${root}/x/y`);
    const file = await disk.openAsync(`${root}/x/y/f`, 'write');
    file.write([Buffer.from('abc')], 0);
    await file.truncateAsync(2);
    await file.closeAsync();
    expect(await disk.statAsync(`${root}/x/y/f`)).toMatchObject({ size: 2, isDirectory: false });
    const large = Buffer.alloc(200_000, 'xyz');
    await disk.replaceFileAsync(`${root}/x/y/f`, large);
    await disk.renameAsync(`${root}/x/y`, `${root}/x/z`);
    expect(await disk.listAsync(`${root}/x/z`)).toEqual(['f']);
    expect((await disk.readFileAsync(`${root}/x/z/f`)).equals(large)).toBe(true);
    expect((await disk.readFileAsync(`${root}/x/z/f`, large.length)).equals(large)).toBe(true);
    await expect(disk.readFileAsync(`${root}/x/z/f`, large.length - 1)).rejects.toThrow('is larger than');
    await disk.replaceFileAsync(`${root}/x/z/f`, Buffer.alloc(0));
    expect((await disk.readFileAsync(`${root}/x/z/f`)).length).toBe(0);
    expect((await disk.freeBytesAsync(root)).usable).toBeGreaterThan(0);
  });

  test(`${name}: asynchronous operations report a missing file like the blocking ones`, async () => {
    const { disk, root } = makeDisk();
    const path = `${root}/none`;
    expect(await disk.statAsync(path)).toBeUndefined();
    await expect(disk.openAsync(path, 'read')).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.readFileAsync(path)).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.listAsync(path)).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.renameAsync(path, `${root}/other`)).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.replaceFileAsync(`${path}/f`, Buffer.from('1'))).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test(`${name}: an open file remains usable after it is renamed or removed`, async () => {
    const { disk, root } = makeDisk();
    const file = disk.open(`${root}/c`, 'write');
    file.write([Buffer.from('one')], 0);
    disk.rename(`${root}/c`, `${root}/d`);
    file.write([Buffer.from('two')], 3);
    await file.sync();
    expect(disk.readFile(`${root}/d`).toString()).toBe('onetwo');
    disk.remove(`${root}/d`);
    expect(file.read(0, 6).toString()).toBe('onetwo');
    file.close();
  });

  test(`${name}: a lock is exclusive until it is released`, () => {
    const { disk, root } = makeDisk();
    expect(disk.lock(`${root}/.lock`)).toBe(true);
    expect(disk.lock(`${root}/.lock`)).toBe(false);
    disk.unlock(`${root}/.lock`);
    expect(disk.lock(`${root}/.lock`)).toBe(true);
  });
}

function codeOf(operation: () => unknown): string | undefined {
  try {
    operation();
    return undefined;
  } catch (error) {
    return error instanceof DiskError ? error.code : 'not a DiskError';
  }
}
