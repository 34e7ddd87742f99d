//go:build !x11 || !linux || ci

package platform

// Start does nothing. The throttle is tested on X11 only, and Fyne's test driver has no
// render loop.
func (*RenderThrottle) Start() (end func()) { return func() {} }
