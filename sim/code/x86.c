/*
 * The lengths of x86-64 instructions, after the opcode maps in appendix A of the Intel 64 and IA-32
 * Architectures Software Developer's Manual, volume 2.
 */
#include "sim/code/x86.h"

#include <assert.h>
#include <string.h>

/*
 * What follows each opcode.
 *
 *   .  nothing              m  a ModRM operand         x  invalid, or handled before the table
 *   1  1 byte               b  ModRM and 1 byte        p  a prefix
 *   2  2 bytes              d  ModRM and 2 or 4 bytes  r  a REX prefix
 *   3  3 bytes              z  2 or 4 bytes            t  ModRM, and an immediate for `test`
 *   4  4 bytes              v  2, 4 or 8 bytes         a  an address
 */
static const char one_byte_map[] = "mmmm1zxxmmmm1zxx"
				   "mmmm1zxxmmmm1zxx"
				   "mmmm1zpxmmmm1zpx"
				   "mmmm1zpxmmmm1zpx"
				   "rrrrrrrrrrrrrrrr"
				   "................"
				   "xxxmppppzd1b...."
				   "1111111111111111"
				   "bdxbmmmmmmmmmmmm"
				   "..........x....."
				   "aaaa....1z......"
				   "11111111vvvvvvvv"
				   "bb2.xxbd3.2..1x."
				   "mmmmxxx.mmmmmmmm"
				   "1111111144x1...."
				   "p.pp..tt......mm";
/* After the byte 0F. */
static const char two_byte_map[] = "mmmmx.....x.xm.b"
				   "mmmmmmmmmmmmmmmm"
				   "mmmmxxxxmmmmmmmm"
				   "......x.xxxxxxxx"
				   "mmmmmmmmmmmmmmmm"
				   "mmmmmmmmmmmmmmmm"
				   "mmmmmmmmmmmmmmmm"
				   "bbbbmmm.mmxxmmmm"
				   "4444444444444444"
				   "mmmmmmmmmmmmmmmm"
				   "...mbmmm...mbmmm"
				   "mmmmmmmmmmbmmmmm"
				   "mmbmbbbm........"
				   "mmmmmmmmmmmmmmmm"
				   "mmmmmmmmmmmmmmmm"
				   "mmmmmmmmmmmmmmmm";
static_assert(sizeof(one_byte_map) == 257, "each opcode has a letter");
static_assert(sizeof(two_byte_map) == 257, "each opcode has a letter");

enum { ESCAPE = 0x0f, ESCAPE_38 = 0x38, ESCAPE_3A = 0x3a, VEX2 = 0xc5, VEX3 = 0xc4, EVEX = 0x62 };
enum { OPERAND_SIZE = 0x66, ADDRESS_SIZE = 0x67, REX_WIDE = 8 };
enum { SEGMENT_FS = 0x64, SEGMENT_GS = 0x65, X87 = 0xd8, RSP = 4, RBP, RSI, RDI };

/* Returns the length of a ModRM byte with its SIB byte and displacement. */
static size_t operand_length(const uint8_t *operand)
{
	unsigned mode = operand[0] >> 6, base = operand[0] & 7;
	bool has_sib = base == 4;

	if (mode == 3)
		return 1;
	if (has_sib)
		base = operand[1] & 7;
	return 1u + has_sib + (mode == 1 ? 1 : mode == 2 || base == 5 ? 4 : 0);
}

/* Returns the letter of the opcode at `*at`, and moves `*at` past the opcode. */
static char read_opcode(const uint8_t *code, size_t *at)
{
	unsigned first = code[(*at)++], map = 1;

	if (first == VEX3 || first == EVEX)
		map = code[*at] & (first == EVEX ? 7 : 31);
	if (first == VEX2 || first == VEX3 || first == EVEX)
		*at += first == VEX2 ? 1 : first == VEX3 ? 2 : 3;
	else if (first != ESCAPE)
		return one_byte_map[first];
	else if (code[*at] == ESCAPE_38 || code[*at] == ESCAPE_3A)
		map = code[(*at)++] == ESCAPE_38 ? 2 : 3;
	unsigned opcode = code[(*at)++];

	switch (map) {
	case 1: return first != ESCAPE && (opcode | 1) == 0x7b ? 'm' : two_byte_map[opcode];
	case 2:
	case 5:
	case 6: return 'm';
	case 3: return 'b';
	default: return 'x';
	}
}

size_t x86_length(const uint8_t *bytes, size_t size, size_t *opcode_offset)
{
	uint8_t code[2 * X86_LENGTH_MAX] = {0};
	size_t at = 0, word = 4, address = 8;
	bool wide = false;

	memcpy(code, bytes, size < X86_LENGTH_MAX ? size : X86_LENGTH_MAX);
	for (; one_byte_map[code[at]] == 'p' || one_byte_map[code[at]] == 'r'; at++) {
		wide = one_byte_map[code[at]] == 'r' && code[at] & REX_WIDE;
		word = code[at] == OPERAND_SIZE ? 2 : word;
		address = code[at] == ADDRESS_SIZE ? 4 : address;
	}
	word = wide ? 4 : word;
	*opcode_offset = at;
	char letter = read_opcode(code, &at);

	switch (letter) {
	case '.': break;
	case 'a': at += address; break;
	case 'z': at += word; break;
	case 'v': at += wide ? 8 : word; break;
	case 'm': at += operand_length(code + at); break;
	case 'b': at += operand_length(code + at) + 1; break;
	case 'd': at += operand_length(code + at) + word; break;
	case 't':
		at += operand_length(code + at) + (code[at] & 0x30    ? 0
						   : code[at - 1] & 1 ? word
								      : 1);
		break;
	case 'x': return 0;
	default: at += (size_t)(letter - '0');
	}
	return at <= size && at <= X86_LENGTH_MAX ? at : 0;
}

/* ---- Accesses to memory ---- */

static bool is_among(unsigned opcode, const char *opcodes)
{
	return opcode && strchr(opcodes, (int)opcode);
}

/* `rex` has the bits X and B. A displacement of one byte is multiplied by `scale`. */
static uint64_t operand_address(const uint8_t *operand, unsigned rex, int scale, uint64_t next,
				const uint64_t registers[X86_REGISTERS])
{
	bool has_sib = (operand[0] & 7) == 4;
	unsigned mode = operand[0] >> 6, base = operand[has_sib] & 7;
	unsigned index = (operand[1] >> 3 & 7) | (rex & 2) << 2;
	uint64_t address = has_sib && index != RSP ? registers[index] << (operand[1] >> 6) : 0;
	int32_t displacement = mode == 1 ? (int8_t)operand[1 + has_sib] * scale : 0;

	if (mode == 2 || (!mode && base == RBP))
		memcpy(&displacement, operand + 1 + has_sib, sizeof(displacement));
	address += mode || base != RBP ? registers[base | (rex & 1) << 3] : has_sib ? 0 : next;
	return address + (uint64_t)displacement;
}

bool x86_access(const uint8_t code[2 * X86_LENGTH_MAX], const uint64_t registers[X86_REGISTERS],
		struct x86_access *access)
{
	size_t start, length = x86_length(code, X86_LENGTH_MAX, &start), at = start;
	bool has_memory = strchr("mbdt", read_opcode(code, &at)) && code[at] < 0xc0;
	unsigned first = code[start], second = first == ESCAPE ? code[start + 1] : 0;
	unsigned rex = first == VEX3 || first == EVEX       ? ~(unsigned)code[start + 1] >> 5
		       : start && code[start - 1] >> 4 == 4 ? code[start - 1]
							    : 0;
	uint64_t segment = memchr(code, SEGMENT_FS, start) ? registers[X86_FS_BASE] : 0;

	*access = (struct x86_access){.size = at - start > 1 || first >> 3 == X87 >> 3 ? 64 : 8};
	/* jcc, cmov, setcc; adc, sbb; loop; and indirect jumps and calls. */
	access->is_conditional = first >> 4 == 7 || is_among(second >> 4, "\4\10\11") ||
				 first >> 4 == 1 ||
				 (first >> 2 == 0x20 && (code[at] & 0x30) == 0x10) ||
				 first >> 2 == 0x38 || (first == 0xff && code[at] & 0x30);
	/* Except lea and nop. EVEX scales a displacement by a power of two that its opcode selects.
	 */
	for (int scale = first == EVEX ? 64 : 1;
	     has_memory && first != 0x8d && second != 0x1f && scale; scale /= 2)
		access->addresses[access->count++] = segment +
						     operand_address(code + at, rex, scale,
								     registers[X86_RIP] + length,
								     registers);
	if (first >> 3 == 0x50 >> 3 || is_among(first, "\x68\x6a\xe8\xff")) /* push and call */
		access->addresses[access->count++] = registers[RSP] - sizeof(uint64_t);
	if (is_among(first & ~1u, "\xa4\xa6\xaa\xae")) /* movs, cmps, stos and scas */
		access->addresses[access->count++] = registers[RDI];
	if (is_among(first & ~1u, "\xa4\xa6\xac")) /* movs, cmps and lods */
		access->addresses[access->count++] = registers[RSI];
	/* Not pushf, popf, movabs, enter, int or xlat; syscall or maskmov; xsave; gather or
	 * scatter. */
	return length && !is_among(first, "\x9c\x9d\xa0\xa1\xa2\xa3\xc8\xcc\xcd\xd7\xf1") &&
	       !is_among(second, "\x05\x34\xf7") && !memchr(code, SEGMENT_GS, start) &&
	       !(has_memory && (memchr(code, ADDRESS_SIZE, start) || second == 0xae ||
				(second == 0xc7 && code[at] & 0x30) ||
				(at - start > 3 && is_among(code[at - 1] & ~3u, "\x90\xa0"))));
}
