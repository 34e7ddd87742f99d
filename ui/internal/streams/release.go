package streams

import (
	"context"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// releaseActions returns a menu item for each blocked name.
func (v *Screen) releaseActions() (items []*fyne.MenuItem) {
	for _, s := range v.erased {
		items = append(items, widgets.NewMenuItem(releaseLabel(s)+"…", func() { confirmRelease(v.env, widgets.WindowOf(v.content), s) }))
	}
	return items
}

func releaseLabel(s admin.ErasedStream) string {
	return "Release the name “" + format.ShortenMiddle(format.FullName(s.StreamRef), format.MaxTitleLen) + "”"
}

// confirmRelease asks before it releases the name of an erased stream.
func confirmRelease(env *shell.Env, window fyne.Window, s admin.ErasedStream) {
	text := "Devices and apps can then write to this name again. Apps that still use it will upload their data again."
	if len(s.StateRules) > 0 {
		text += " " + admin.LostStatesAdvice(s.StateRules)
	}

	widgets.Confirm(window, releaseLabel(s)+"?", text, "Release name", func(yes bool) {
		if !yes {
			return
		}
		env.RunAsync(
			func(ctx context.Context) (func(), error) {
				return env.Reload, env.Owner.ReleaseStream(ctx, s.StreamRef)
			},
			func(err error) { widgets.ShowError(window, "Cannot release the name", err) },
		)
	})
}
