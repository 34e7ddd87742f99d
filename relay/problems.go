package relay

import (
	"net/http"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin/problem"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

var errNotLocalWriter = &access.ForbiddenError{Reason: "only a program on the relay's computer with write access can report problems"}

func mayReportProblems(req *http.Request) bool {
	c, _ := access.FromContext(req.Context())
	local := c.Loopback && !c.Proxied && !c.Foreign
	return local && !c.Grant.ReadOnly()
}

// serveProblems receives the problems of folders and phones that use another data folder, as they
// do beside the system service. The caller sends an error as a refusal.
func (r *Relay) serveProblems(w http.ResponseWriter, req *http.Request) error {
	if !mayReportProblems(req) {
		return errNotLocalWriter
	}

	var err error
	switch req.Method {
	case http.MethodPost:
		err = r.noteProblems(req)
	case http.MethodDelete:
		err = r.dismissStoppedSyncs(req)
	default:
		w.Header().Set("Allow", "POST, DELETE")
		err = &guard.RefusedError{Code: protocol.MethodNotAllowed, Message: "this route requires POST or DELETE"}
	}
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
}

func (r *Relay) noteProblems(req *http.Request) error {
	report, err := problem.ParseComputerReport(req.URL.Query())
	if err == nil {
		err = r.service.NoteProblems(report)
	}
	if err != nil {
		return &guard.RefusedError{Code: protocol.BadRequest, Message: cause.Text(err)}
	}
	return nil
}

func (r *Relay) dismissStoppedSyncs(req *http.Request) error {
	if c, _ := access.FromContext(req.Context()); !c.Owner {
		return cause.With(cause.OwnerOnly, &access.ForbiddenError{Reason: "only the relay's owner can dismiss a stopped sync"})
	}
	r.service.DismissStoppedSyncs()
	return nil
}

func (r *Relay) ownMassChanges() []string {
	if r.options.MassChanges == nil {
		return nil
	}
	return r.options.MassChanges()
}
