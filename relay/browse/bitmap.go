package browse

import "math/bits"

// setBit sets bit i of a bitmap, which it extends as needed.
func setBit(bitmap []byte, i uint64) []byte {
	for uint64(len(bitmap)) <= i/8 {
		bitmap = append(bitmap, 0)
	}
	bitmap[i/8] |= 1 << (i % 8)
	return bitmap
}

// appendBits appends first+i for each set bit i, in ascending order.
func appendBits(numbers []uint64, bitmap []byte, first uint64) []uint64 {
	for i, b := range bitmap {
		for ; b != 0; b &= b - 1 {
			numbers = append(numbers, first+uint64(8*i+bits.TrailingZeros8(b)))
		}
	}
	return numbers
}
