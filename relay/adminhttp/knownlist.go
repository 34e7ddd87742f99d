package adminhttp

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
)

// A window reloads the streams and the refusals every second, and few of them change. So its
// request names the elements that it has, and the response has their indexes in their place. The
// relay keeps no state for that.

const (
	// knownHeader holds the digests of a client's elements, without separators.
	knownHeader = "Hearth-Known"

	// digestLen is the length of a digest, which has 48 bits. A full page takes 8 kB.
	digestLen = 8
)

func digest(element []byte) string {
	sum := sha256.Sum256(element)
	return base64.RawURLEncoding.EncodeToString(sum[:])[:digestLen]
}

// omitKnown returns the response for a list of JSON objects.
func omitKnown[T any](r *request, list []T) (any, error) {
	digests := r.Header.Get(knownHeader)
	indexes := make(map[string]int)
	for i := range len(digests) / digestLen {
		indexes[digests[i*digestLen:][:digestLen]] = i
	}

	elements := make([]json.RawMessage, len(list))
	for i, value := range list {
		element, err := json.Marshal(value)
		if err != nil {
			return nil, err
		}
		if index, known := indexes[digest(element)]; known {
			element = []byte(strconv.Itoa(index))
		}
		elements[i] = element
	}
	return elements, nil
}

// knownList holds a client's last result of one route. The zero value is ready for concurrent use.
type knownList[T any] struct {
	last atomic.Pointer[[]knownElement[T]]
}

type knownElement[T any] struct {
	value  T
	digest string
}

// get fetches a list, and transfers only the elements that the last result lacked.
func (l *knownList[T]) get(ctx context.Context, c *Client, path string, q url.Values) ([]T, error) {
	var known []knownElement[T]
	header := make(http.Header)
	if last := l.last.Load(); last != nil && len(*last) > 0 {
		known = *last
		var digests strings.Builder
		for _, e := range known {
			digests.WriteString(e.digest)
		}
		header.Set(knownHeader, digests.String())
	}

	body, err := c.roundTrip(ctx, getTimeout, http.MethodGet, withQuery(path, q), nil, header)
	if err != nil {
		return nil, err
	}
	list, err := decodeKnown(body, known)
	if err != nil {
		return nil, err
	}

	l.last.Store(&list)
	values := make([]T, len(list))
	for i, e := range list {
		values[i] = e.value
	}
	return values, nil
}

// decodeKnown decodes the result of omitKnown.
func decodeKnown[T any](body []byte, known []knownElement[T]) ([]knownElement[T], error) {
	elements, err := decodeJSON[[]json.RawMessage](body, nil)
	if err != nil {
		return nil, err
	}

	list := make([]knownElement[T], len(elements))
	for i, element := range elements {
		index, err := strconv.ParseUint(string(element), 10, 64)
		switch {
		case err != nil:
			list[i].digest = digest(element)
			if err := decodeResponse(element, &list[i].value); err != nil {
				return nil, err
			}
		case index < uint64(len(known)):
			list[i] = known[index]
		default:
			return nil, errors.New("invalid response from the relay: it refers to an unknown element")
		}
	}
	return list, nil
}
