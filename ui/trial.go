package ui

import (
	"context"
)

// previewFunc computes a preview in the background.
type previewFunc func(context.Context) (string, error)

// livePreview computes one preview at a time and reports only the latest request.
type livePreview struct {
	env      *env
	onResult func(string, error)

	next   previewFunc        // waits for the running preview to end
	stale  bool               // the running preview was superseded
	cancel context.CancelFunc // nil while idle
}

// request supersedes all earlier requests. A nil f only cancels them.
func (p *livePreview) request(f previewFunc) {
	if p.cancel != nil {
		p.next, p.stale = f, true
		p.cancel()
		return
	}
	p.next, p.stale = nil, false
	if f == nil {
		return
	}
	p.cancel = p.env.runCancellable(func(ctx context.Context) (func(), error) {
		result, err := f(ctx)
		return func() { p.finish(result, nil) }, err
	}, func(err error) { p.finish("", err) })
}

func (p *livePreview) finish(result string, err error) {
	p.cancel = nil
	if p.stale {
		p.request(p.next)
		return
	}
	p.onResult(result, err)
}
