package settings

import (
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/ui/internal/ntfyform"
	"hearth/ui/internal/widgets"
)

var channelOptions = []widgets.Option[string]{{Name: "ntfy", Value: admin.ChannelNtfy}, {Name: "Gotify", Value: admin.ChannelGotify}}

// editChannel opens the dialog for a channel, which is new if it has no name.
func (t *alertsPage) editChannel(c admin.Channel) {
	title := "Edit channel"
	if c.Name == "" {
		title = "Other channel"
	}

	f := t.newForm(title)
	readName := f.addName(c.Name, "Such as phone", func(name string) bool {
		return slices.ContainsFunc(t.resources.Channels, func(other admin.Channel) bool { return other.Name == name })
	})
	service := widgets.NewDropDown(widgets.OptionNames(channelOptions), func(string) {})
	f.page.Add(widgets.Field("Service", service))
	server, _ := f.addEntry("Server", "")
	server.SetText(c.URL)
	topic, topicRow := f.addEntry("Topic", "")
	token, _ := f.addEntry("Token", "")
	token.Password = true
	problems := widgets.NewCheck("Also send Hearth's own problems, such as a failed backup", func(bool) {})
	problems.Checked = c.Problems || c.Name == ""
	f.page.Add(problems)

	service.OnChanged = widgets.GuardArg(func(string) {
		kind := widgets.SelectedValue(channelOptions, service)
		server.PlaceHolder, topic.PlaceHolder, token.PlaceHolder = "Such as https://ntfy.sh", "As in the ntfy app; make it hard to guess", "Optional"
		topicRow.Show()
		if kind == admin.ChannelGotify {
			server.PlaceHolder, token.PlaceHolder = "Such as https://gotify.example.com", "From Apps in Gotify"
			topic.SetText("")
			topicRow.Hide()
		}
		if c.Name != "" && c.Warning == "" && kind == c.Type {
			topic.PlaceHolder, token.PlaceHolder = "Unchanged", "Unchanged"
		}
		f.relayout()
	})
	service.SetSelected(widgets.OptionName(channelOptions, c.Type, ""))

	request := func() admin.ChannelRequest {
		return admin.ChannelRequest{
			Name: c.Name, Type: widgets.SelectedValue(channelOptions, service), URL: server.Text, Topic: topic.Text, Token: token.Text, Problems: problems.Checked,
		}
	}
	f.change = func() (_ admin.ResourceChange, err error) {
		r := request()
		r.Name, err = readName()
		return admin.ResourceChange{PutChannel: &r}, err
	}
	f.open("Topics and tokens are secrets. They are not shown again.", ntfyform.TestButton(t.env, f.status.show, request))
}

func (t *alertsPage) addAddress() {
	f := t.newForm("Add address")
	address, _ := f.addEntry("Address", "Such as 192.168.1.5:8123, or a URL")
	f.change = func() (admin.ResourceChange, error) {
		return admin.ResourceChange{Allow: []string{address.Text}}, nil
	}
	f.open("Every rule will be able to send requests to this host and port.")
}

// editSecret opens the dialog for a secret, which is new if current is empty.
func (t *alertsPage) editSecret(current string) {
	title := "Replace secret"
	if current == "" {
		title = "Add secret"
	}

	f := t.newForm(title)
	readName := f.addName(current, "Such as home_assistant", func(name string) bool { return slices.Contains(t.resources.Secrets, name) })
	value, _ := f.addEntry("Value", "")
	value.Password = true
	f.change = func() (admin.ResourceChange, error) {
		name, err := readName()
		return admin.ResourceChange{PutSecret: &admin.Secret{Name: name, Value: strings.TrimSpace(value.Text)}}, err
	}
	f.open("The value is not shown again. Spaces around it are removed.")
}
