package terminal

import (
	"io"
	"os"

	"hearth/app/internal/runas"
)

// Stdio is the file argument that means standard input or output.
const Stdio = "-"

// ReadInput reads at most limit bytes from file, or from standard input if file is
// [Stdio].
func ReadInput(file string, limit int64) ([]byte, error) {
	from := io.Reader(os.Stdin)
	if file != Stdio {
		f, err := runas.Open(file)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		from = f
	}
	return io.ReadAll(io.LimitReader(from, limit))
}
