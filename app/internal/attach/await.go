package attach

import "context"

// Await is like [Flags.Connect], but waits until a relay runs on the data folder, or until the
// folder's link has reached its relay.
func (f Flags) Await(ctx context.Context) (client *Client, err error) {
	folder, err := f.Path()
	if err != nil {
		return nil, err
	}

	err = f.NewClient(folder).Retry(ctx, func() error {
		_, err := ReadRunFile(folder)
		if err != nil { // waiting does not make the file readable
			return err
		}

		client, err = f.Connect(ctx)
		if err != nil {
			return &UnavailableError{err}
		}
		return nil
	})
	return client, err
}
