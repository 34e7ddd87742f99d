package adminhttp_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// fakeVerifier is an owner with a scripted Verify.
type fakeVerifier struct {
	admin.Owner
	verify func(ctx context.Context, progress func(done, total uint64)) (admin.Verification, error)
}

func (v fakeVerifier) Verify(ctx context.Context, _ admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return v.verify(ctx, progress)
}

// Progress and every result field reach the client.
func TestVerifyRoundTrip(t *testing.T) {
	want := filled[admin.Verification]()
	received := make(chan struct{})
	c := serveFake(t, fakeVerifier{verify: func(_ context.Context, progress func(done, total uint64)) (admin.Verification, error) {
		progress(3, 9)
		<-received
		return want, nil
	}})
	got, err := c.Verify(t.Context(), admin.StreamRef{}, func(done, total uint64) {
		if done == 3 && total == 9 {
			close(received)
		}
	})
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestVerifyFails(t *testing.T) {
	cause := errors.New("disk failure")
	c := serveFake(t, fakeVerifier{verify: func(context.Context, func(done, total uint64)) (admin.Verification, error) {
		return admin.Verification{}, cause
	}})
	if _, err := c.Verify(t.Context(), admin.StreamRef{}, nil); err == nil || err.Error() != cause.Error() {
		t.Errorf("got %v, want the owner's error", err)
	}
}

// Only one verification runs at a time, and a disconnect cancels it.
func TestVerifyIsExclusive(t *testing.T) {
	t.Parallel()
	started, ended := make(chan struct{}, 1), make(chan struct{})
	c := serveFake(t, fakeVerifier{verify: func(ctx context.Context, _ func(done, total uint64)) (admin.Verification, error) {
		started <- struct{}{}
		<-ctx.Done()
		close(ended)
		return admin.Verification{}, ctx.Err()
	}})
	ctx, cancel := context.WithCancel(t.Context())
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		_, _ = c.Verify(ctx, admin.StreamRef{}, nil)
	}()
	<-started
	_, err := c.Verify(t.Context(), admin.StreamRef{}, nil)
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); !ok || refusal.Code != "busy" {
		t.Errorf("concurrent verification: got %v, want busy", err)
	}
	cancel()
	<-returned
	<-ended
}

// A verification can start right after the previous one finished or was cancelled.
func TestVerifyBackToBack(t *testing.T) {
	started := make(chan struct{}, 1)
	c := serveFake(t, fakeVerifier{verify: func(ctx context.Context, _ func(done, total uint64)) (admin.Verification, error) {
		started <- struct{}{}
		return admin.Verification{}, ctx.Err()
	}})
	rounds := 500
	if needtest.Short(t) {
		rounds = 50
	}
	for range rounds {
		if _, err := c.Verify(t.Context(), admin.StreamRef{}, nil); err != nil {
			t.Fatal(err)
		}
		<-started
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() {
			_, err := c.Verify(ctx, admin.StreamRef{}, nil)
			ended <- err
		}()
		select {
		case <-started:
			cancel()
			<-ended
		case err := <-ended: // finished before it could be cancelled
			cancel()
			if err != nil {
				t.Fatal("the next verification did not start: ", err)
			}
			<-started
		}
	}
}
