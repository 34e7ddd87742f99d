package main

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"os"

	"golang.org/x/sync/errgroup"
)

// thumbnailMemory measures the server's peak memory while a phone browses large photos.
func (b *bench) thumbnailMemory(ctx context.Context, _ workload) error {
	var scan bytes.Buffer
	if err := png.Encode(&scan, image.NewNRGBA(image.Rect(0, 0, 8160, 6144))); err != nil {
		return err
	}

	const copies = 2
	photos := []struct {
		content []byte
		fits    bool
	}{
		{flatJPEG(4032, 3024, 2, false), true},
		{flatJPEG(5312, 3984, 2, false), true},
		{scan.Bytes(), true}, // just within the budget
		{flatJPEG(8160, 6144, 2, false), true},
		{flatJPEG(12000, 9000, 2, false), true},
		{flatJPEG(16382, 3628, 1, false), true},
		{flatJPEG(6000, 4000, 2, true), true},
		{flatJPEG(6000, 4000, 1, true), false},
		{flatJPEG(8000, 6000, 1, true), false},
	}

	return b.withPhone(ctx, b.hearth.servePhone, workload{}, "camera", func(ctx context.Context, p *phone) error {
		p.url = "http://" + phoneAddr + "/.hearth/thumbnail/a/"

		var group errgroup.Group
		group.SetLimit(connections)
		for i := range copies * len(photos) {
			group.Go(func() error { return p.browse(ctx, photoName(i), photos[i/copies].content, photos[i/copies].fits) })
		}
		if err := group.Wait(); err != nil {
			return err
		}

		peak, err := p.peakMiB()
		if err == nil {
			fmt.Printf("| peak memory with thumbnails | %d MiB | %d photos of 12 to 108 megapixels |\n", peak[1], copies*len(photos))
		}
		return err
	})
}

// browse puts a photo into the folder and requests its thumbnail, which may fail unless the photo fits.
func (p *phone) browse(ctx context.Context, name string, content []byte, fits bool) error {
	if err := os.WriteFile(p.path("a", name), content, 0o600); err != nil {
		return err
	}

	_, err := p.send(ctx, http.MethodGet, name, nil, 0, io.Discard)
	if fits {
		return err
	}
	return nil
}

// flatJPEG returns a gray JPEG with three components. Each chroma sample covers n×n pixels.
func flatJPEG(width, height, n int, progressive bool) []byte {
	file := []byte{0xff, 0xd8}
	segment := func(marker byte, content ...byte) {
		file = append(file, 0xff, marker, 0, byte(len(content)+2))
		file = append(file, content...)
	}

	frame := byte(0xc0)
	lastCoefficient := byte(63)
	if progressive {
		frame = 0xc2
		lastCoefficient = 0
	}

	segment(0xdb, make([]byte, 65)...)
	segment(frame, 8, byte(height>>8), byte(height), byte(width>>8), byte(width), 3, 1, byte(n<<4|n), 0, 2, 0x11, 0, 3, 0x11, 0)
	for _, table := range []byte{0x00, 0x10} { // DC and AC, each with one code of one bit
		segment(0xc4, append([]byte{table, 1}, make([]byte, 16)...)...)
	}
	segment(0xda, 3, 1, 0, 2, 0, 3, 0, 0, lastCoefficient, 0)

	blocks := 3 * (width/8 + 2) * (height/8 + 2)
	file = append(file, make([]byte, blocks/4)...)
	return append(file, 0xff, 0xd9)
}
