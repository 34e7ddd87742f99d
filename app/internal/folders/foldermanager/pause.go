package foldermanager

// pauseState says whether a folder is paused, and by which operation.
type pauseState int

const (
	notPaused pauseState = iota
	pausedSingly
	pausedByAll
)

func (s savedFolder) pauseState() pauseState {
	switch {
	case !s.Paused:
		return notPaused
	case s.PausedByAll:
		return pausedByAll
	default:
		return pausedSingly
	}
}

// PauseAll implements [computer.Folders].
func (m *Manager) PauseAll() error { return m.replacePause(notPaused, pausedByAll) }

// ResumeAll implements [computer.Folders].
func (m *Manager) ResumeAll() error { return m.replacePause(pausedByAll, notPaused) }

// replacePause changes the state of all folders that are in the state from.
func (m *Manager) replacePause(from, to pauseState) error {
	m.editing.Lock()
	defer m.editing.Unlock()

	var folders []*folder
	for _, f := range m.folders {
		if f.pause == from {
			folders = append(folders, f)
		}
	}
	if len(folders) == 0 {
		return nil
	}
	return m.setPause(to, request{}, folders...)
}

// setPause saves the new state of the folders in one write, and then restarts them. If the write
// fails, it changes nothing. The caller holds m.editing.
func (m *Manager) setPause(state pauseState, r request, folders ...*folder) error {
	before := make([]pauseState, len(folders))
	for i, f := range folders {
		before[i] = f.pause
		f.pause = state
	}

	if err := m.save(m.folders); err != nil {
		for i, f := range folders {
			f.pause = before[i]
		}
		return err
	}

	for _, f := range folders {
		m.restart(f, r)
	}
	return nil
}
