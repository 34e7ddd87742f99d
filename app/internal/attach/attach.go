package attach

import (
	"context"
	"errors"
	"time"

	"hearth/app/internal/config"
	"hearth/internal/base/cause"
	"hearth/internal/data/appstate"
	"hearth/relay/adminhttp"
	"hearth/relay/datafolder"
)

// attachTimeout limits the request that checks whether a relay is running.
const attachTimeout = 3 * time.Second

// Owner is like [Running], but also reaches the relay behind a link. Unless this
// computer is an administrator, that client's operations fail with an error that says so.
func Owner(ctx context.Context, folder string) (*adminhttp.Client, *RunFile, error) {
	client, run, err := Running(ctx, folder)
	if linked, ok := errors.AsType[*LinkedError](err); ok {
		return linked.client(), linked.run, nil
	}
	return client, run, err
}

// IfOwner is like [Owner], but the client is nil unless the relay runs and this computer
// has the owner's rights. It does not try rights that a link lacks, because the relay would list a
// refusal. linked describes the link that runs on the folder, if any.
func IfOwner(ctx context.Context, folder string) (client *adminhttp.Client, linked *LinkedError) {
	client, _, err := Running(ctx, folder)
	linked, isLinked := errors.AsType[*LinkedError](err)
	if isLinked && linked.State.Report.Admin {
		client = linked.client()
	}
	return client, linked
}

// client returns a client for the relay behind the link.
func (e *LinkedError) client() *adminhttp.Client {
	return adminhttp.NewClient(adminhttp.At(e.run.URL, e.run.Token))
}

// Running returns a client for the relay on a data folder, or nil if the relay is
// stopped or does not respond. It returns a [*LinkedError] if a link runs on the folder.
func Running(ctx context.Context, folder string) (*adminhttp.Client, *RunFile, error) {
	run, err := ReadRunFile(folder)
	if err != nil || run == nil {
		return nil, nil, err
	}
	return attach(ctx, run)
}

// Track returns a client for the relay or link that runs on a data folder. It reads the run file for
// each request, because a restart changes the token. While nothing runs, requests fail with notRunning.
func Track(folder string, notRunning error) *adminhttp.Client {
	client := adminhttp.NewClient(func() (url, token string, err error) {
		run, err := ReadRunFile(folder)
		if err != nil {
			return "", "", err
		}
		if run == nil {
			return "", "", notRunning
		}
		return run.URL, run.Token, nil
	})
	client.Local = !config.HasLink(folder)
	return client
}

// FindUnlocked returns a folder's run file if its process still answers, but does not hold the
// folder's lock. The folder is then a copy, or its file system does not share locks.
func FindUnlocked(ctx context.Context, folder string) *RunFile {
	run := appstate.ReadOptional[*RunFile](folder, RunFileName, nil)
	if running, err := datafolder.IsRunning(folder); run == nil || running || err != nil {
		return nil
	}

	client, _, err := attach(ctx, run)
	if client != nil {
		_ = client.Close() // cannot fail
	} else if !cause.Has[*LinkedError](err) {
		return nil
	}

	// A process that is stopping still answers, but has removed the file.
	now := appstate.ReadOptional[*RunFile](folder, RunFileName, nil)
	if now == nil || now.Token != run.Token {
		return nil
	}
	return run
}

func attach(ctx context.Context, run *RunFile) (*adminhttp.Client, *RunFile, error) {
	if run.Link {
		return nil, nil, checkLink(ctx, run)
	}
	client := adminhttp.NewClient(adminhttp.At(run.URL, run.Token))
	client.Local = true
	probe, cancel := context.WithTimeout(ctx, attachTimeout)
	defer cancel()
	if err := client.Probe(probe); err != nil {
		return nil, nil, client.Close()
	}
	return client, run, nil
}
