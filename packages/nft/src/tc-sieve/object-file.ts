/** An eBPF program as the ELF file that `tc` loads: its code, and memory of its own that starts as zeros. Pure. */

export interface Program {
  /** What `tc filter show` calls it. */
  name: string;
  /** Begins with a constant of 64 bits, which the loader replaces by the address of the memory. */
  code: Uint8Array;
  memoryBytes: number;
}

/** The name of the code's section tells the loader the kind of program. */
export const codeSection = "classifier";

interface Section {
  name: string;
  type: number;
  content: Uint8Array;
  size?: number;
  flags?: number;
  link?: number;
  info?: number;
  entryBytes?: number;
}

const headerBytes = 64;
/** Sections count from 1. */
const index = { names: 1, symbols: 2, code: 3, memory: 4 } as const;

export function objectFile({ name, code, memoryBytes }: Program): Uint8Array {
  const names = `\0${[".strtab", ".symtab", codeSection, ".bss", `.rel${codeSection}`, name, "memory"].join("\0")}\0`;
  const nameAt = (text: string): number => names.indexOf(`\0${text}\0`) + 1;
  const symbols = Buffer.concat([
    Buffer.alloc(24),
    // Global: a function, and an object.
    fields([4, 1, 1, 2, 8, 8], [nameAt(name), 0x12, 0, index.code, 0, code.length]),
    fields([4, 1, 1, 2, 8, 8], [nameAt("memory"), 0x11, 0, index.memory, 0, memoryBytes]),
  ]);
  // At byte 0 of the code: R_BPF_64_64 of the second symbol.
  const relocation = fields([8, 4, 4], [0, 1, 2]);
  const sections: Section[] = [
    { name: ".strtab", type: 3, content: Buffer.from(names) },
    { name: ".symtab", type: 2, content: symbols, link: index.names, info: 1, entryBytes: 24 },
    { name: codeSection, type: 1, content: code, flags: 6 },
    { name: ".bss", type: 8, content: new Uint8Array(), size: memoryBytes, flags: 3 },
    {
      name: `.rel${codeSection}`,
      type: 9,
      content: relocation,
      link: index.symbols,
      info: index.code,
      entryBytes: 16,
    },
  ];
  const [bodies, headers]: [Uint8Array[], Uint8Array[]] = [[], [Buffer.alloc(headerBytes)]];
  let at = headerBytes;
  for (const {
    content,
    size = content.length,
    flags = 0,
    link = 0,
    info = 0,
    entryBytes = 0,
    ...section
  } of sections) {
    const values = [nameAt(section.name), section.type, flags, 0, at, size, link, info, 8, entryBytes];
    headers.push(fields([4, 4, 8, 8, 8, 8, 4, 4, 8, 8], values));
    const padded = 8 * Math.ceil(content.length / 8);
    bodies.push(Buffer.concat([content], padded));
    at += padded;
  }
  return Buffer.concat([fileHeader(at, headers.length), ...bodies, ...headers]);
}

/** 64 bits, little endian, relocatable, for machine 247 (BPF). */
function fileHeader(sectionsAt: number, sectionCount: number): Uint8Array {
  const values = [1, 247, 1, 0, 0, sectionsAt, 0, headerBytes, 0, 0, headerBytes, sectionCount, index.names];
  return Buffer.concat([
    Buffer.concat([Buffer.from("\x7fELF\x02\x01\x01", "latin1")], 16),
    fields([2, 2, 4, 8, 8, 8, 4, 2, 2, 2, 2, 2, 2], values),
  ]);
}

/** Numbers of up to 32 bits in fields of these widths. */
function fields(widths: readonly number[], values: readonly number[]): Uint8Array {
  return Buffer.concat(
    widths.map((width, place) => {
      const field = Buffer.alloc(width);
      field.writeUIntLE(values[place] ?? 0, 0, Math.min(width, 4));
      return field;
    }),
  );
}
