/** The few eBPF instructions that the sieve needs, encoded as RFC 9669 says for a little-endian machine. Pure. */

export type Register = "r0" | "r1" | "r2" | "r3" | "r4" | "r5" | "r6" | "r7" | "r8" | "r9" | "r10";

/** A register, or a constant of 32 bits. */
type Operand = Register | number;

/** A register that holds an address, and so many bytes beyond it. */
type Address = readonly [base: Register, offset: number];

interface Instruction {
  opcode: number;
  target: Register;
  source: Operand;
  /** Of a jump: the label that it goes to. */
  offset: number | string;
}

/** A text is a label for the instruction that follows. */
export type Line = Instruction | string;

const operations = {
  "+=": 0x00,
  "-=": 0x10,
  "|=": 0x40,
  "&=": 0x50,
  "<<=": 0x60,
  ">>=": 0x70,
  "^=": 0xa0,
  "=": 0xb0,
};
/** All without sign. */
const comparisons = { "==": 0x10, ">": 0x20, ">=": 0x30, "!=": 0x50, "<": 0xa0, "<=": 0xb0 };
const sizes = { 1: 0x10, 2: 0x08, 4: 0x00, 8: 0x18 };

type Operation = keyof typeof operations;
type Comparison = readonly [Register, keyof typeof comparisons, Operand];
type Size = keyof typeof sizes;

const byRegister = (source: Operand): number => (typeof source === "number" ? 0 : 0x08);

export function compute64(target: Register, operation: Operation, source: Operand): Line {
  return { opcode: 0x07 | operations[operation] | byRegister(source), target, source, offset: 0 };
}

export function compute32(target: Register, operation: Operation, source: Operand): Line {
  return { opcode: 0x04 | operations[operation] | byRegister(source), target, source, offset: 0 };
}

/** Two bytes in the network's order become a number. */
export const fromNetwork16 = (target: Register): Line => ({ opcode: 0xdc, target, source: 16, offset: 0 });

export function load(target: Register, size: Size, [source, offset]: Address): Line {
  return { opcode: 0x61 | sizes[size], target, source, offset };
}

export function store([target, offset]: Address, size: Size, source: Operand): Line {
  return { opcode: (typeof source === "number" ? 0x62 : 0x63) | sizes[size], target, source, offset };
}

export function jumpIf([target, comparison, source]: Comparison, label: string): Line {
  return { opcode: 0x05 | comparisons[comparison] | byRegister(source), target, source, offset: label };
}

export const jump = (label: string): Line => ({ opcode: 0x05, target: "r0", source: 0, offset: label });

/** Calls a helper of the kernel with r1 to r5, which are lost. It answers in r0. */
export const call = (helper: number): Line => ({ opcode: 0x85, target: "r0", source: helper, offset: 0 });

/** Ends the program, which answers with r0. */
export const exit: Line = { opcode: 0x95, target: "r0", source: 0, offset: 0 };

/** A constant of 64 bits takes the room of two instructions. */
export function constant64(target: Register, value: bigint): Line[] {
  return [
    { opcode: 0x18, target, source: Number(value & 0xff_ff_ff_ffn), offset: 0 },
    { opcode: 0, target: "r0", source: Number(value >> 32n), offset: 0 },
  ];
}

export function assemble(lines: readonly Line[]): Uint8Array {
  const places = new Map<string, number>();
  const instructions: Instruction[] = [];
  for (const line of lines) {
    if (typeof line === "string") places.set(line, instructions.length);
    else instructions.push(line);
  }
  const distance = (label: string, from: number): number => {
    const place = places.get(label);
    if (place === undefined) throw new Error(`The program has no label ${label}.`);
    return place - from - 1;
  };
  const numberOf = (operand: Operand): number => (typeof operand === "number" ? 0 : Number(operand.slice(1)));
  const code = Buffer.alloc(8 * instructions.length);
  for (const [index, { opcode, target, source, offset }] of instructions.entries()) {
    code.writeUInt8(opcode, 8 * index);
    code.writeUInt8(numberOf(target) | (numberOf(source) << 4), 8 * index + 1);
    code.writeInt16LE(typeof offset === "string" ? distance(offset, index) : offset, 8 * index + 2);
    code.writeInt32LE(typeof source === "number" ? source | 0 : 0, 8 * index + 4);
  }
  return code;
}
