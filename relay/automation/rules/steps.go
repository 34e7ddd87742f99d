package rules

import (
	"slices"
	"strconv"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// A Step is a step of the action "steps", or any other action as a whole.
type Step struct {
	Members Object   // action and params; a step of "steps" also has a name
	Loc     []string // the path within the action; empty for the action as a whole
}

// StepsOf returns the steps of an action in its JSON form, which need not be valid. They share their
// members with it.
func StepsOf(action any) []Step { return appendSteps(nil, action, nil) }

func appendSteps(steps []Step, action any, loc []string) []Step {
	members, _ := action.(Object)
	if members["action"] != "steps" {
		return append(steps, Step{members, loc})
	}

	list, _ := members.object("params")["steps"].(List)
	for i, step := range list {
		steps = appendSteps(steps, step, slices.Concat(loc, []string{"params", "steps", strconv.Itoa(i)}))
	}
	return steps
}

// Steps returns the steps of a.
func (a Action) Steps() []Step { return StepsOf(Object{"action": a.Name, "params": a.Params}) }

// CallsDevice reports whether s is a webhook or a program.
func (s Step) CallsDevice() bool {
	return s.Members["action"] == "webhook" || s.Members["action"] == "exec"
}

// urlHost matches the host and port of a URL, which need not be valid before its expressions are evaluated.
var urlHost = lazyregexp.New(`://([^/?#]+)`)

// devices returns the hosts of a's webhooks, and the names of its programs.
func (a Action) devices() (names []string) {
	for _, s := range a.Steps() {
		if !s.CallsDevice() {
			continue
		}

		params := s.Members.object("params")
		url, _ := params["url"].(string)
		program, _ := params["program"].(string)
		if host := urlHost().FindStringSubmatch(url); host != nil {
			names = append(names, strings.ToLower(host[1]))
		} else if program != "" {
			names = append(names, program)
		}
	}
	return names
}

// CallsDevice reports whether a step of r's action is a webhook or a program.
func (r *Rule) CallsDevice() bool { return slices.ContainsFunc(r.Then.Steps(), Step.CallsDevice) }
