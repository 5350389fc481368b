#include "textflag.h"

// Reverses the bytes of each lane: counters are kept as two numbers, and encrypted big-endian.
DATA swap<>+0(SB)/8, $0x08090a0b0c0d0e0f
DATA swap<>+8(SB)/8, $0x0001020304050607
GLOBL swap<>(SB), RODATA|NOPTR, $16

// The offsets of the four lanes' counters from the first.
DATA lanes<>+0(SB)/8, $0
DATA lanes<>+8(SB)/8, $0
DATA lanes<>+16(SB)/8, $1
DATA lanes<>+24(SB)/8, $0
DATA lanes<>+32(SB)/8, $2
DATA lanes<>+40(SB)/8, $0
DATA lanes<>+48(SB)/8, $3
DATA lanes<>+56(SB)/8, $0
GLOBL lanes<>(SB), RODATA|NOPTR, $64

// The increment to the next four counters.
DATA four<>+0(SB)/8, $4
DATA four<>+8(SB)/8, $0
GLOBL four<>(SB), RODATA|NOPTR, $16

// The next four counters, encrypted by the first round.
#define COUNT(Z) \
	VPSHUFB Z27, Z28, Z \
	VPADDQ  Z29, Z28, Z28 \
	VPXORQ  Z16, Z, Z

// One round of 32 blocks: eight independent instructions hide their latency.
#define ROUND(OP, KEY) \
	OP KEY, Z0, Z0 \
	OP KEY, Z1, Z1 \
	OP KEY, Z2, Z2 \
	OP KEY, Z3, Z3 \
	OP KEY, Z4, Z4 \
	OP KEY, Z5, Z5 \
	OP KEY, Z6, Z6 \
	OP KEY, Z7, Z7

// func keystream512(dst *byte, groups int, keys *roundKeys, high, index uint64)
TEXT ·keystream512(SB), NOSPLIT, $0-40
	MOVQ dst+0(FP), DI
	MOVQ groups+8(FP), CX
	MOVQ keys+16(FP), SI

	VBROADCASTI32X4 (SI), Z16
	VBROADCASTI32X4 16(SI), Z17
	VBROADCASTI32X4 32(SI), Z18
	VBROADCASTI32X4 48(SI), Z19
	VBROADCASTI32X4 64(SI), Z20
	VBROADCASTI32X4 80(SI), Z21
	VBROADCASTI32X4 96(SI), Z22
	VBROADCASTI32X4 112(SI), Z23
	VBROADCASTI32X4 128(SI), Z24
	VBROADCASTI32X4 144(SI), Z25
	VBROADCASTI32X4 160(SI), Z26
	VBROADCASTI32X4 swap<>(SB), Z27
	VBROADCASTI32X4 four<>(SB), Z29

	VPBROADCASTQ index+32(FP), Z28
	VPADDQ       lanes<>(SB), Z28, Z28
	MOVL         $0xaa, AX
	KMOVW        AX, K1
	VPBROADCASTQ high+24(FP), K1, Z28

	SUBQ $8, CX
	JLT  rest

eight:
	COUNT(Z0)
	COUNT(Z1)
	COUNT(Z2)
	COUNT(Z3)
	COUNT(Z4)
	COUNT(Z5)
	COUNT(Z6)
	COUNT(Z7)
	ROUND(VAESENC, Z17)
	ROUND(VAESENC, Z18)
	ROUND(VAESENC, Z19)
	ROUND(VAESENC, Z20)
	ROUND(VAESENC, Z21)
	ROUND(VAESENC, Z22)
	ROUND(VAESENC, Z23)
	ROUND(VAESENC, Z24)
	ROUND(VAESENC, Z25)
	ROUND(VAESENCLAST, Z26)
	VMOVDQU64 Z0, (DI)
	VMOVDQU64 Z1, 64(DI)
	VMOVDQU64 Z2, 128(DI)
	VMOVDQU64 Z3, 192(DI)
	VMOVDQU64 Z4, 256(DI)
	VMOVDQU64 Z5, 320(DI)
	VMOVDQU64 Z6, 384(DI)
	VMOVDQU64 Z7, 448(DI)
	ADDQ      $512, DI
	SUBQ      $8, CX
	JGE       eight

rest:
	ADDQ $8, CX
	JEQ  done

one:
	COUNT(Z0)
	VAESENC     Z17, Z0, Z0
	VAESENC     Z18, Z0, Z0
	VAESENC     Z19, Z0, Z0
	VAESENC     Z20, Z0, Z0
	VAESENC     Z21, Z0, Z0
	VAESENC     Z22, Z0, Z0
	VAESENC     Z23, Z0, Z0
	VAESENC     Z24, Z0, Z0
	VAESENC     Z25, Z0, Z0
	VAESENCLAST Z26, Z0, Z0
	VMOVDQU64   Z0, (DI)
	ADDQ        $64, DI
	DECQ        CX
	JNE         one

done:
	VZEROUPPER
	RET

// The next two counters, encrypted by the first round: for CPUs without AVX-512.
#define COUNT2(Y) \
	VPSHUFB Y9, Y10, Y \
	VPADDQ  Y11, Y10, Y10 \
	VPXOR   Y12, Y, Y

// One round of 16 blocks, with the round key at an offset.
#define ROUND2(OP, AT) \
	VBROADCASTI128 AT(SI), Y8 \
	OP Y8, Y0, Y0 \
	OP Y8, Y1, Y1 \
	OP Y8, Y2, Y2 \
	OP Y8, Y3, Y3 \
	OP Y8, Y4, Y4 \
	OP Y8, Y5, Y5 \
	OP Y8, Y6, Y6 \
	OP Y8, Y7, Y7

// The same for the four blocks of one group.
#define ROUND1(OP, AT) \
	VBROADCASTI128 AT(SI), Y8 \
	OP Y8, Y0, Y0 \
	OP Y8, Y1, Y1

// func keystream256(dst *byte, groups int, keys *roundKeys, high, index uint64)
TEXT ·keystream256(SB), NOSPLIT, $0-40
	MOVQ dst+0(FP), DI
	MOVQ groups+8(FP), CX
	MOVQ keys+16(FP), SI

	VBROADCASTI128 swap<>(SB), Y9
	VBROADCASTI128 lanes<>+32(SB), Y11
	VBROADCASTI128 (SI), Y12
	MOVQ           index+32(FP), AX
	VMOVQ          AX, X10
	VPINSRQ        $1, high+24(FP), X10, X10
	VINSERTI128    $1, X10, Y10, Y10
	VPADDQ         lanes<>(SB), Y10, Y10

	SUBQ $4, CX
	JLT  rest

four:
	COUNT2(Y0)
	COUNT2(Y1)
	COUNT2(Y2)
	COUNT2(Y3)
	COUNT2(Y4)
	COUNT2(Y5)
	COUNT2(Y6)
	COUNT2(Y7)
	ROUND2(VAESENC, 16)
	ROUND2(VAESENC, 32)
	ROUND2(VAESENC, 48)
	ROUND2(VAESENC, 64)
	ROUND2(VAESENC, 80)
	ROUND2(VAESENC, 96)
	ROUND2(VAESENC, 112)
	ROUND2(VAESENC, 128)
	ROUND2(VAESENC, 144)
	ROUND2(VAESENCLAST, 160)
	VMOVDQU Y0, (DI)
	VMOVDQU Y1, 32(DI)
	VMOVDQU Y2, 64(DI)
	VMOVDQU Y3, 96(DI)
	VMOVDQU Y4, 128(DI)
	VMOVDQU Y5, 160(DI)
	VMOVDQU Y6, 192(DI)
	VMOVDQU Y7, 224(DI)
	ADDQ    $256, DI
	SUBQ    $4, CX
	JGE     four

rest:
	ADDQ $4, CX
	JEQ  done

one:
	COUNT2(Y0)
	COUNT2(Y1)
	ROUND1(VAESENC, 16)
	ROUND1(VAESENC, 32)
	ROUND1(VAESENC, 48)
	ROUND1(VAESENC, 64)
	ROUND1(VAESENC, 80)
	ROUND1(VAESENC, 96)
	ROUND1(VAESENC, 112)
	ROUND1(VAESENC, 128)
	ROUND1(VAESENC, 144)
	ROUND1(VAESENCLAST, 160)
	VMOVDQU Y0, (DI)
	VMOVDQU Y1, 32(DI)
	ADDQ    $64, DI
	DECQ    CX
	JNE     one

done:
	VZEROUPPER
	RET

// func features7() uint32
TEXT ·features7(SB), NOSPLIT, $0-4
	MOVL $7, AX
	XORL CX, CX
	CPUID
	MOVL CX, ret+0(FP)
	RET
