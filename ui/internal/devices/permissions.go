package devices

import (
	"slices"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var accessOptions = []widgets.Option[admin.Access]{
	{Value: admin.AccessWrite, Name: format.Access(admin.AccessWrite)},
	{Value: admin.AccessRead, Name: format.Access(admin.AccessRead)},
}

// permissionForm selects the space and access of a new key.
type permissionForm struct {
	space   *widgets.SuggestEntry
	access  *widgets.DropDown
	content fyne.CanvasObject
}

// newPermissionForm returns a form that suggests the spaces of existing keys. It offers no
// space while there is only the default.
func newPermissionForm(keys []admin.Key, onChange func()) *permissionForm {
	f := &permissionForm{
		space:  widgets.NewSuggestEntry(format.DefaultSpace),
		access: widgets.NewDropDown(widgets.OptionNames(accessOptions), func(string) { onChange() }),
	}
	spaces := []string{format.DefaultSpace}
	for _, k := range keys {
		spaces = append(spaces, k.Space)
	}
	slices.Sort(spaces)
	spaces = slices.Compact(spaces)
	f.space.Suggest(spaces)
	f.space.OnChanged = widgets.GuardArg(func(string) { onChange() })
	f.access.Selected = accessOptions[0].Name

	space := widgets.Field("Space", f.space)
	if len(spaces) == 1 {
		space.Hide()
	}
	f.content = widgets.VBox(style.SmallGap, space, widgets.Field("Access", f.access))
	return f
}

func (f *permissionForm) request() admin.PairingRequest {
	return admin.PairingRequest{Space: strings.TrimSpace(f.space.Text), Access: widgets.SelectedValue(accessOptions, f.access)}
}
