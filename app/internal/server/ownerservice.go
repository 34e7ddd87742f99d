package server

import (
	"context"
	"errors"
	"slices"

	"hearth/app/internal/config"
	"hearth/internal/base/wording"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/datafolder"
)

// Overview returns the relay's overview with its current name and URLs. It adds this computer's
// problems as summaries, so that no name of a file reaches the relay.
func (srv *Server) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := srv.Service.Overview(ctx)
	o.Problems = append(o.Problems, srv.node.Problems()...)
	o.Problems = append(o.Problems, problem.OfCopy(datafolder.Original(srv.folder))...)
	if err := srv.zoneErr; err != nil {
		advice := wording.ErrorSentence(err) + " Then restart Hearth."
		o.Problems = append(o.Problems, problem.New(problem.TimeZone, "", advice))
	}
	if srv.problems != nil {
		for _, p := range srv.problems().Summaries() {
			if !problem.List(o.Problems).Has(p.Code) {
				o.Problems = append(o.Problems, p)
			}
		}
	}

	srv.mu.Lock()
	defer srv.mu.Unlock()
	o.Name, o.Open, o.Shared = srv.run.Name, srv.run.Open, srv.run.Shared
	o.URLs = slices.Clone(srv.run.URLs)
	o.Problems = append(o.Problems, srv.notices()...)
	return o, err
}

// Fetches gives the clients without a key the name of this computer, unless open access admits others too.
func (srv *Server) Fetches(ctx context.Context, stream admin.StreamRef) ([]admin.Fetch, error) {
	list, err := srv.Service.Fetches(ctx, stream)

	srv.mu.Lock()
	defer srv.mu.Unlock()
	for i, f := range list {
		if f.KeyID == "" && !srv.run.Open {
			list[i].Device = srv.run.Name
		}
	}
	return list, err
}

// Neighbourhood returns the announcement status and the discovered relays.
func (srv *Server) Neighbourhood(context.Context) (admin.Neighbourhood, error) {
	return srv.node.Status(), nil
}

// Changes subscribes to changes in the relay, the network and the settings.
func (srv *Server) Changes() (changed <-chan struct{}, stop func()) {
	return srv.changes.subscribe()
}

// Settings returns the effective settings.
func (srv *Server) Settings(context.Context) (admin.Values, error) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.desktopValues(srv.settings.Values()), nil
}

// Change saves and applies new settings. On error it restores the previous ones.
func (srv *Server) Change(ctx context.Context, change admin.Change) (string, error) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.stopping {
		return "", errors.New("cannot change settings while the relay is stopping")
	}
	before := srv.settings
	after, err := before.With(change)
	if err != nil {
		return "", err
	}
	if err := checkStaysReachable(ctx, before, after); err != nil {
		return "", err
	}
	previous, err := before.Save(change)
	if err != nil {
		return "", err
	}
	summary, err := srv.applyChange(ctx, change, after)
	if err != nil {
		srv.relay.SetSystemEvents(before.SystemEvents())
		srv.relay.SetRunRetention(before.Saved.Automations.Options().Runs)
		if change.BackupChange != (admin.BackupChange{}) {
			err = errors.Join(err, applyPlans(srv.relay, before, false))
		}
		return "", errors.Join(err, previous.Write(before.Folder.Value))
	}
	srv.changes.send()
	return summary, nil
}

// checkStaysReachable refuses an administrator's change that could not be undone from afar.
func checkStaysReachable(ctx context.Context, before, after config.Settings) error {
	client, _ := access.FromContext(ctx)
	switch {
	case client.Key == "":
		return nil
	case onNetwork(before.Values()) && !onNetwork(after.Values()):
		return errors.New("turning sharing off would disconnect this computer for good: do it on the relay's computer")
	case before.ListenAddr().Port != after.ListenAddr().Port:
		return errors.New("a firewall or router may block another port, and disconnect this computer for good: change it on the relay's computer")
	}
	return nil
}

// applyChange applies change, which after already includes, and returns the summary of
// the last part. The caller must hold srv.mu.
func (srv *Server) applyChange(ctx context.Context, change admin.Change, after config.Settings) (summary string, err error) {
	summary = "No changes."
	for _, part := range config.ChangedParts(change) {
		switch part {
		case config.PartBackups:
			err = applyPlans(srv.relay, after, change.BackupFolder != nil)
			summary = config.BackupSummary(after.BackupPlan())
		case config.PartSystemEvents:
			srv.relay.SetSystemEvents(after.SystemEvents())
			summary = config.MutedEventsSummary(after.Values().MutedEvents.Value)
		case config.PartRuns:
			srv.relay.SetRunRetention(after.Saved.Automations.Options().Runs)
			summary = config.RunSummary(after.Values().RunValues)
		case config.PartNetwork:
			summary, err = srv.applyNetwork(ctx, after)
		case config.PartDesktop:
			summary, err = srv.changeDesktop(change.DesktopChange)
		}
		if err != nil {
			return "", err
		}
	}

	srv.setSettings(after)
	return summary, nil
}
