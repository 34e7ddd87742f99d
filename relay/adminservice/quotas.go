package adminservice

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/relay/admin/problem"
	"hearth/relay/protocol"
)

// quotaRefusalAge is how long a refused write counts as a problem. It covers an app that writes once a day.
const quotaRefusalAge = 25 * time.Hour

// quotaProblems reports the spaces whose quota is used up, or nearly so.
func (svc *Service) quotaProblems() (list problem.List) {
	for _, space := range svc.relay.QuotaSpaces {
		list = append(list, svc.quotaProblem(space)...)
	}
	return list
}

// quotaProblem returns the problem of a space with a quota, if it has one.
func (svc *Service) quotaProblem(space string) problem.List {
	limit, used, _ := svc.Store.Quota(space)
	usage := fmt.Sprintf("The space “%s” uses %s of its quota of %s", space, humanize.Bytes(used), humanize.Bytes(limit))

	// A large write can be refused long before the quota is full. More room is the cure, but a restart is not.
	refusal := svc.relay.Observer.LastRefusal(protocol.QuotaExceeded, space)
	cured := limit > refusal.Limit || used < refusal.Used
	switch {
	case !cured && time.Since(refusal.Last).Abs() < quotaRefusalAge:
		return problem.List{problem.New(problem.QuotaFull, usage+", and a write did not fit.", "")}
	case used >= limit:
		return problem.List{problem.New(problem.QuotaFull, usage+".", "")}
	case used >= limit-limit/10:
		return problem.List{problem.New(problem.QuotaLow, usage+".", "")}
	}
	return nil
}
