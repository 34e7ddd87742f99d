package phones

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"strings"
)

// JPEG markers (ITU-T T.81, table B.1).
const (
	markerSOF0  = 0xc0
	markerSOF1  = 0xc1
	markerSOF2  = 0xc2 // progressive
	markerRST0  = 0xd0
	markerRST7  = 0xd7
	markerEOI   = 0xd9
	markerSOS   = 0xda
	markerAPP14 = 0xee
)

var errBadJPEG = errors.New("the JPEG has an invalid segment")

// jpegScanner reads what [image.DecodeConfig] does not tell: a JPEG's samples and its end.
type jpegScanner struct {
	r      *bufio.Reader
	offset int64

	components      byte
	pixels, samples int64
	progressive     bool
	converted       bool // RGB and CMYK are copied into a second image
	complete        bool // no further scan is needed
}

// scanJPEG returns the image in a JPEG file, and the bytes that decoding it allocates. The image
// always has an end marker. Samsung's panoramas have a trailer in its place.
func scanJPEG(file io.ReaderAt, size int64) (content io.Reader, cost int64, err error) {
	const start = 2 // after SOI
	s := jpegScanner{r: bufio.NewReaderSize(io.NewSectionReader(file, start, size-start), 64<<10), offset: start}
	end, err := s.findEnd()
	if errors.Is(err, io.EOF) {
		end = size
	} else if err != nil {
		return nil, 0, err
	}

	cost = s.samples
	if s.progressive {
		cost += 4 * s.samples // the coefficients
	}
	if s.converted {
		cost += 4 * s.pixels
	}
	return io.MultiReader(io.NewSectionReader(file, 0, end), strings.NewReader("\xff\xd9")), cost, nil
}

// findEnd reads the image's segments, and returns the offset of the first marker after them.
func (s *jpegScanner) findEnd() (int64, error) {
	for {
		marker, err := s.nextMarker()
		if err != nil || marker == markerEOI || s.complete {
			return s.offset - 2, err
		}
		segment, err := s.readSegment()
		if err != nil {
			return 0, err
		}

		switch marker {
		case markerSOF0, markerSOF1, markerSOF2:
			s.progressive = marker == markerSOF2
			if err := s.parseFrame(segment); err != nil {
				return 0, err
			}
		case markerAPP14:
			untransformed := len(segment) >= 12 && segment[11] == 0
			s.converted = s.converted || untransformed
		case markerSOS:
			s.complete = !s.progressive && bytes.HasPrefix(segment, []byte{s.components})
		}
	}
}

// nextMarker skips compressed data, restart markers and fill bytes.
func (s *jpegScanner) nextMarker() (byte, error) {
	for {
		skipped, err := s.r.ReadSlice(0xff)
		s.offset += int64(len(skipped))
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}

		marker := byte(0xff)
		for err == nil && marker == 0xff {
			marker, err = s.r.ReadByte()
			s.offset++
		}

		isData := marker == 0 || markerRST0 <= marker && marker <= markerRST7
		if err != nil || !isData {
			return marker, err
		}
	}
}

// readSegment returns the content of a segment, which is valid until the next read.
func (s *jpegScanner) readSegment() ([]byte, error) {
	header, err := s.r.Peek(2)
	if err != nil {
		return nil, err
	}
	length := int(binary.BigEndian.Uint16(header))
	if length < len(header) {
		return nil, errBadJPEG
	}

	segment, err := s.r.Peek(length)
	if err != nil {
		return nil, err
	}
	s.offset += int64(length)
	_, err = s.r.Discard(length)
	return segment[len(header):], err
}

// parseFrame counts the samples of a frame, which is padded to whole minimum coded units (MCUs).
func (s *jpegScanner) parseFrame(frame []byte) error {
	if len(frame) < 9 || s.components != 0 {
		return errBadJPEG
	}
	height := int64(binary.BigEndian.Uint16(frame[1:]))
	width := int64(binary.BigEndian.Uint16(frame[3:]))
	s.pixels = width * height
	s.components = frame[5]
	s.converted = s.converted || s.components == 4 || frame[6] == 'R'

	// Each component has three bytes. The second has its columns and rows of 8×8 blocks per MCU.
	mcuWidth := 8 * int64(max(frame[7]>>4, 1))
	mcuHeight := 8 * int64(max(frame[7]&0xf, 1))
	mcus := (width/mcuWidth + 1) * (height/mcuHeight + 1)
	for i := 7; i < len(frame); i += 3 {
		s.samples += mcus * 64 * int64(frame[i]>>4) * int64(frame[i]&0xf)
	}
	return nil
}
