package eventscmd

import (
	"context"

	"hearth/app/internal/attach"
)

// connectFlags holds the flags that append, publish and read share.
type connectFlags struct {
	attach.Flags
	Wait bool `help:"Wait instead of failing if the relay or link is not running yet, or if a write finds the relay's disk full."`
}

func (f connectFlags) connect(ctx context.Context) (*attach.Client, error) {
	if !f.Wait {
		return f.Connect(ctx)
	}

	client, err := f.Await(ctx)
	if err != nil {
		return nil, err
	}
	client.WaitForSpace = isStorageFull
	return client, nil
}
