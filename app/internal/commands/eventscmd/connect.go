package eventscmd

import (
	"context"

	"hearth/app/internal/attach"
)

// connectFlags holds the flags that append, publish and read share.
type connectFlags struct {
	attach.Flags
	Wait bool `help:"If the relay or link is not running yet, wait for it instead of failing."`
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
