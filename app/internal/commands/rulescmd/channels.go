package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
)

// Channels is the channels command.
type Channels struct {
	List   channelsListCommand   `cmd:"" default:"withargs" help:"List channels (default)."`
	Add    channelsAddCommand    `cmd:"" help:"Add an ntfy or Gotify channel, or update it."`
	Test   channelsTestCommand   `cmd:"" help:"Send a test message through a channel."`
	Delete channelsDeleteCommand `cmd:"" help:"Delete a channel."`
}

// Help returns the detailed help text.
func (Channels) Help() string {
	return `A channel sends the alerts of rules and Hearth's own problems to your phone, through ntfy or Gotify. Changes apply at once. Topics and tokens are never shown, and an update keeps them if its URL omits them and names the same server. The relay may be running or stopped.

Examples:

  hearth channels add phone https://ntfy.sh/TOPIC
  hearth channels add tablet 'http://nas.local:8080/message?token=TOKEN'
  hearth channels add phone      # asks for the URL, so the shell's history omits it
  hearth channels test phone
  hearth channels delete tablet`
}

type channelsAddCommand struct {
	config.FolderFlag
	Name      string `arg:"" help:"Name that rules use, such as phone."`
	URL       string `arg:"" optional:"" default:"-" help:"The server with the ntfy topic or the Gotify token (default: ask, or read standard input)."`
	Type      string `help:"ntfy or gotify (default: gotify for a URL with ?token= or /message, otherwise ntfy)." enum:"ntfy,gotify," default:"" placeholder:"TYPE"`
	TokenFile string `help:"File with the token; - asks, or reads standard input." type:"path" placeholder:"FILE"`
	Problems  *bool  `help:"Also send Hearth's own problems, such as a failed backup (default for a new channel)." negatable:""`
	JSON      bool   `help:"Print JSON."`
}

// Run adds a channel. An existing one keeps what the command line omits.
func (c channelsAddCommand) Run(ctx context.Context, out io.Writer) error {
	request, err := c.request(ctx)
	if err != nil {
		return err
	}
	return server.WithEditor(ctx, c.FolderFlag, server.Create, func(o server.Editor) error {
		before, err := findChannel(ctx, o, request.Name)
		exists := err == nil
		if !exists && !errors.Is(err, errNoChannel) {
			return err
		}

		request.Problems = before.Problems || !exists
		if c.Problems != nil {
			request.Problems = *c.Problems
		}
		if request.Type == "" {
			request.Type = channelType(request.URL, before)
		}
		if err := o.ChangeResources(ctx, admin.ResourceChange{PutChannel: &request}); err != nil {
			return withURLHint(err, request, before)
		}

		after, err := findChannel(ctx, o, request.Name)
		if err != nil {
			return err
		}
		if c.JSON {
			return terminal.PrintJSON(out, after)
		}
		verb := "Added"
		if exists {
			verb = "Updated"
		}
		_, err = fmt.Fprintf(out, "%s channel %s. Try it with \"hearth channels test %s\".\n", verb, describeChannel(after), terminal.Printable(after.Name))
		return err
	})
}

// withURLHint adds examples to the error of a request with a new URL that is invalid or incomplete.
// It checks the request itself, because a running relay sends only the error's text.
func withURLHint(err error, r admin.ChannelRequest, stored admin.Channel) error {
	_, invalid := actions.Settings{}.ResolveChannel(r)
	sameServer := stored.URL != "" && strings.TrimRight(r.URL, "/") == stored.URL
	if invalid == nil || sameServer {
		return err
	}
	return cause.WithHint(err, "use https://ntfy.sh/TOPIC, or https://HOST/message?token=TOKEN for Gotify; --token-file adds a token")
}

// request reads the URL and the token. It runs before the relay is opened, so that a
// prompt does not keep a stopped relay from starting.
func (c channelsAddCommand) request(ctx context.Context) (r admin.ChannelRequest, err error) {
	if strings.Contains(c.Name, "://") { // names are shown, and the URL holds a secret
		return r, errors.New("give the channel's name before its URL")
	}
	r = admin.ChannelRequest{Name: strings.TrimSpace(c.Name), Type: c.Type, URL: c.URL}

	if c.URL == terminal.Stdio {
		r.URL, err = readSecret(ctx, terminal.Stdio, "URL with topic or token: ")
		if err != nil {
			return r, err
		}
	}
	if c.TokenFile != "" {
		r.Token, err = readSecret(ctx, c.TokenFile, "Token: ")
	}
	return r, err
}

// channelType infers the service from a URL. stored is the channel that it replaces, if any.
func channelType(address string, stored admin.Channel) string {
	address = strings.TrimRight(strings.TrimSpace(address), "/")
	u, err := url.Parse(address)
	switch {
	case stored.Type != "" && address == strings.TrimRight(stored.URL, "/"):
		return stored.Type
	case err == nil && (u.Query().Has("token") || strings.HasSuffix(u.Path, "/message")):
		return admin.ChannelGotify
	}
	return admin.ChannelNtfy
}

type channelsListCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run lists the channels.
func (c channelsListCommand) Run(ctx context.Context, out io.Writer) error {
	r, err := listResources(ctx, c.FolderFlag, server.Read)
	if err != nil {
		return err
	}
	const (
		empty  = `No channels. Add one with "hearth channels add NAME URL".`
		header = "NAME\tTYPE\tSERVER\tOWN PROBLEMS\tSTATUS"
	)
	return terminal.PrintList(out, c.JSON, r.Channels, empty, header, func(t io.Writer, channel admin.Channel) {
		problems := "-"
		if channel.Problems {
			problems = "sent"
		}
		status := "configured"
		if channel.Warning != "" {
			status = channel.Warning
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", terminal.Printable(channel.Name), channel.Type, terminal.Printable(channel.URL),
			problems, terminal.Printable(status))
	})
}

type channelsTestCommand struct {
	config.FolderFlag
	Name string `arg:"" help:"Name of the channel."`
}

// Run sends a test message. It fails unless the server accepts the message.
func (c channelsTestCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithOwner(ctx, c.FolderFlag, server.Read, func(o admin.Owner) error {
		channel, err := findChannel(ctx, o, c.Name)
		if err != nil {
			return err
		}
		if channel.Warning != "" {
			return errors.New(channel.Warning)
		}

		err = o.TestChannel(ctx, admin.ChannelRequest{Name: channel.Name, Type: channel.Type, URL: channel.URL})
		if err != nil {
			return fmt.Errorf("the test was not sent: %w", err)
		}
		_, err = fmt.Fprintf(out, "Sent a test through %s. Check your phone.\n", describeChannel(channel))
		return err
	})
}

type channelsDeleteCommand struct {
	config.FolderFlag
	Name  string `arg:"" help:"Name of the channel."`
	Force bool   `help:"Delete the channel even if rules use it."`
}

// Run deletes a channel.
func (c channelsDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithEditor(ctx, c.FolderFlag, server.Edit, func(o server.Editor) error {
		channel, err := findChannel(ctx, o, c.Name)
		if err != nil {
			return err
		}
		rules, err := o.ChannelRules(ctx, channel.Name)
		if err != nil {
			return err
		}
		if len(rules) > 0 && !c.Force {
			return cause.WithHint(fmt.Errorf("channel %q is used by %s", channel.Name, describeRules(rules)),
				"remove it from each rule first, or delete it anyway with --force")
		}

		if err := o.ChangeResources(ctx, admin.ResourceChange{DeleteChannel: channel.Name}); err != nil {
			return err
		}
		message := fmt.Sprintf("Deleted channel %s.", channel.Name)
		if len(rules) > 0 {
			message += fmt.Sprintf(" It is still used by %s, whose alerts will not be delivered.", describeRules(rules))
		}
		_, err = fmt.Fprintln(out, terminal.Printable(message))
		return err
	})
}

var errNoChannel = errors.New("no channel has this name")

// findChannel returns a channel, or errNoChannel. The error omits the name, which can be a
// URL that was pasted by mistake.
func findChannel(ctx context.Context, o admin.ActionSettings, name string) (admin.Channel, error) {
	r, err := o.Resources(ctx)
	if err != nil {
		return admin.Channel{}, err
	}
	i := slices.IndexFunc(r.Channels, func(c admin.Channel) bool { return c.Name == name })
	if i < 0 {
		return admin.Channel{}, cause.WithHint(errNoChannel, `"hearth channels" shows the names`)
	}
	return r.Channels[i], nil
}

func describeChannel(c admin.Channel) string {
	return terminal.Printable(fmt.Sprintf("%s (%s at %s)", c.Name, c.Type, c.URL))
}

// describeRules counts rules and names the first few.
func describeRules(rules []admin.RuleRef) string {
	const maxNames = 5
	var names []string
	for _, r := range rules[:min(len(rules), maxNames)] {
		names = append(names, fmt.Sprintf("%q in space %s", r.Name, r.Space))
	}
	if len(rules) > maxNames {
		names = append(names, "…")
	}
	return fmt.Sprintf("%s (%s)", english.Plural(len(rules), "rule", "rules"), strings.Join(names, ", "))
}
