package automations

import (
	"context"
	"fmt"
	"runtime"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/ui/internal/ntfyform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// addJob adds a job, and first the channel for a new phone, if any. If the job fails, it removes that channel.
func addJob(ctx context.Context, owner admin.Owner, spec jobs.Spec, newPhone *admin.ChannelRequest) (hook admin.NewHook, err error) {
	if newPhone == nil {
		return jobs.Add(ctx, owner, spec)
	}

	spec.Channel, err = ntfyform.Save(ctx, owner, *newPhone)
	if err != nil {
		return hook, err
	}

	hook, err = jobs.Add(ctx, owner, spec)
	if err == nil {
		return hook, nil
	}
	if undoErr := owner.ChangeResources(context.WithoutCancel(ctx), admin.ResourceChange{DeleteChannel: spec.Channel}); undoErr != nil {
		err = fmt.Errorf("%w; the new phone could not be removed, so remove it yourself", err)
	}
	return hook, err
}

// jobCommands returns a page with the command that reports a job, for each computer that can use it.
func jobCommands(env *shell.Env, hook admin.NewHook, info admin.ShareInfo, onDone func()) *fyne.Container {
	advice := "Add the command to the job's cron line after a semicolon, so that it reports success or failure. "
	if runtime.GOOS == "windows" {
		advice = "Run the command when the job succeeds, or with /fail added when it fails. On Linux, add it to the cron line after a semicolon. "
	}
	page := widgets.Page(widgets.NewParagraph(advice+"Copy it now: it is secret, and is not shown again.", theme.ColorNameForeground))
	add := func(title, goos, target string) {
		command := jobs.Curl(goos, target)
		button := widgets.NewCopyButton("Copy", func() string { return command }).Button
		page.Add(widgets.VBox(4, widgets.HBoxGrow(style.SmallGap, 0, widgets.Bold(title), button), widgets.CommandCard(command)))
	}

	here, elsewhere := "On this computer", "On another Linux computer"
	if env.Link != nil {
		here, elsewhere = "On this computer, while Hearth runs here", "On the relay or another Linux computer"
	}
	add(here, runtime.GOOS, hook.LocalURL) // a link substitutes its own address
	if hook.URL == hook.LocalURL {
		page.Add(widgets.NewParagraph(shareHint, style.ColorMuted))
	} else {
		add(elsewhere, "linux", jobs.NetworkTarget(hook, info))
	}

	page.Add(widgets.SmallPrint("To stop the alerts, delete the job under Hooks. If you lose the command, do that and start again."))
	page.Add(widgets.ButtonRow(widgets.PrimaryButton("Done", onDone)))
	return page
}

// shareInfo returns what the sender of an HTTPS hook needs. It ignores errors, because the
// URL cannot be shown later.
func shareInfo(ctx context.Context, env *shell.Env, hook admin.NewHook) (info admin.ShareInfo) {
	if strings.HasPrefix(hook.URL, "https:") {
		info, _ = env.Owner.ShareInfo(ctx)
	}
	return info
}
