package ui

// navigate opens the destination of a link.
func (v *mainWindow) navigate(l link) {
	switch l.to {
	case toStream:
		v.env.openStream(l.stream)
	case toStreams:
		v.showScreen(v.streams)
	case toRefusals:
		v.showScreen(v.refusals)
	case toDeadLetters:
		v.showScreen(v.automations)
		v.automations.showDeadLetters()
	case toHeldRuns:
		v.showScreen(v.automations)
		v.automations.showHeldRuns()
	case toNetwork:
		v.showScreen(v.network)
	case toSettings:
		v.showScreen(v.settings)
	case toLog:
		v.showScreen(v.settings)
		v.settings.showLog()
	case toFolder:
		v.showScreen(v.settings) // an error is shown there
		v.settings.openFolder()
	}
}

// updateIssues recomputes the issues for the status bar and the overview.
func (v *mainWindow) updateIssues() {
	if !v.reachable {
		return // the status is stale
	}
	o := v.status
	c := healthSnapshot{overview: o, unseen: v.refusals.unseen(), automations: v.automationStatus, network: v.network.status}
	if len(v.refusals.all) > 0 {
		c.newest = v.refusals.all[0]
	}
	list := c.issues()
	v.statusBar.show(o, list)
	v.overview.setStatus(o, list)
	v.connect.update(o)
}
