package phones

import (
	"io"
	"mime"
	"net/http"
	"path"
	"strings"
	"time"

	"hearth/internal/base/escape"
)

// writeTimeout is how long a response may make no progress. It equals guard's first deadline.
const writeTimeout = 2 * time.Minute

const plainText = "text/plain; charset=utf-8"

// inlineTypes lists the files that a browser may show, because they run no script in the page's
// origin. The system's table varies, and includes SVG.
var inlineTypes = map[string]string{
	".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".png": "image/png", ".gif": "image/gif", ".bmp": "image/bmp",
	".webp": "image/webp", ".avif": "image/avif", ".heic": "image/heic", ".heif": "image/heif",

	".mp4": "video/mp4", ".m4v": "video/mp4", ".mov": "video/quicktime", ".webm": "video/webm",
	".mkv": "video/x-matroska", ".3gp": "video/3gpp",

	".mp3": "audio/mpeg", ".m4a": "audio/mp4", ".aac": "audio/aac", ".flac": "audio/flac", ".wav": "audio/wav",
	".ogg": "audio/ogg", ".opus": "audio/ogg",

	".pdf": "application/pdf", ".txt": plainText, ".md": plainText, ".log": plainText,
}

// mediaType returns the Content-Type for a file's name, and whether a browser may show the file.
func mediaType(name string) (contentType string, inline bool) {
	contentType, inline = inlineTypes[strings.ToLower(path.Ext(name))]
	if !inline {
		return "application/octet-stream", false
	}
	return contentType, true
}

// attachment returns the Content-Disposition of a download. In a plain filename, browsers decode
// "%20" and the encoded words of mail headers, so such a name gets the form of RFC 8187.
func attachment(name string) string {
	if strings.Contains(name, "%") || strings.Contains(name, "=?") {
		return "attachment; filename*=utf-8''" + escape.URLComponent(name)
	}
	return mime.FormatMediaType("attachment", map[string]string{"filename": name})
}

// serveFile answers GET and HEAD of a file.
func serveFile(w http.ResponseWriter, r *request) {
	file, info, err := r.files.Open(r.path)
	if err != nil {
		refuse(w, r.Request, err)
		return
	}
	defer file.Close()

	header := w.Header()
	header.Set("Cache-Control", "no-cache")
	header.Set("ETag", info.ETag)
	header.Set("Last-Modified", httpDate(info.Modified))

	contentType, inline := mediaType(info.Name)
	header.Set("Content-Type", contentType)
	if !inline {
		header.Set("Content-Disposition", attachment(info.Name))
		header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	}

	// Without a date, only the ETag validates. A new version can have an earlier date.
	http.ServeContent(renewingWriter{w}, r.Request, "", time.Time{}, file)

	// The app has this version if it got the last byte, or has the version in its cache.
	// HEAD, a range at the start and a broken download leave the app with its earlier version.
	offset, _ := file.Seek(0, io.SeekCurrent) // 0 after an error
	isCached := namesVersion(r.Header.Values("If-None-Match"), info)
	if offset >= info.Size || isCached {
		r.seen.Add(r.files, r.path, info)
	}
}

// renewingWriter renews the write deadline while a response makes progress.
type renewingWriter struct{ http.ResponseWriter }

func (w renewingWriter) Write(p []byte) (int, error) {
	renewDeadline(w.ResponseWriter)
	return w.ResponseWriter.Write(p)
}

func renewDeadline(w http.ResponseWriter) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout)) // fails only if the write does too
}
