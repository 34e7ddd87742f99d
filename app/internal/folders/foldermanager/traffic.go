package foldermanager

import (
	"context"
	"fmt"
	"path/filepath"

	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/internal/connect/throttle"
	"hearth/internal/data/appstate"
	"hearth/relay/admin/computer"
)

// trafficFile, in the data folder, holds an [computer.Traffic].
const trafficFile = "traffic.json"

func readTraffic(data string) (t computer.Traffic, err error) {
	const hint = "repair the file, or delete it and choose the speed limit again"
	if _, err := appstate.ReadRequired(data, trafficFile, &t); err != nil {
		return t, cause.WithHint(err, hint)
	}
	if err := throttle.Check(t.Limit); err != nil {
		return t, cause.WithHint(fmt.Errorf("%s: %w", filepath.Join(data, trafficFile), err), hint)
	}
	return t, nil
}

// Traffic implements [computer.Folders].
func (m *Manager) Traffic() (settings computer.Traffic, away bool) {
	return *m.traffic.Load(), localrelay.Away(m.data)
}

// SetTraffic implements [computer.Folders].
func (m *Manager) SetTraffic(t computer.Traffic) error {
	if err := throttle.Check(t.Limit); err != nil {
		return err
	}

	m.editing.Lock()
	defer m.editing.Unlock()
	if err := appstate.WriteJSON(m.data, trafficFile, t); err != nil {
		return fmt.Errorf("cannot save the setting: %w", err)
	}
	previous := m.traffic.Swap(&t)
	m.limiter.Set(t.Limit)

	// A running folder would notice the change only within a minute.
	if t.HoldLarge != previous.HoldLarge && localrelay.Away(m.data) {
		for _, f := range m.folders {
			m.restart(f, request{})
		}
	}
	wake.Signal(m.changed)
	return nil
}

// metered implements [foldersync.Options.Metered].
func (m *Manager) metered() bool { return m.traffic.Load().HoldLarge && localrelay.Away(m.data) }

// limited applies the speed limit to the folders that are opened with the result.
func (m *Manager) limited(ctx context.Context) context.Context {
	return throttle.NewContext(ctx, m.limiter)
}
