package blobstore

import (
	"hearth/internal/base/durable"
	"hearth/relay/store"
)

// mapFull turns the error of a full disk into a *store.FullError.
func mapFull(err error) error {
	if durable.DiskFull(err) {
		return &store.FullError{Err: err}
	}
	return err
}
