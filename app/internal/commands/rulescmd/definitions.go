package rulescmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/describe"
	"hearth/relay/automation/rules"
)

// definition is a rule or schedule parsed from a file.
type definition struct {
	rules.Draft
	file     string
	name     string
	rule     rules.Rule     // valid unless Schedule is set
	schedule rules.Schedule // valid if Schedule is set
}

// kind returns "rule" or "schedule".
func (def *definition) kind() string {
	if def.Schedule {
		return "schedule"
	}
	return "rule"
}

// summary describes the definition in one sentence.
func (def *definition) summary() string {
	if def.Schedule {
		return describe.Schedule(def.schedule)
	}
	return describe.Rule(def.rule)
}

// warnings returns the probable mistakes in the text.
func (def *definition) warnings() []rules.FieldError {
	return slices.Concat(def.Warnings(), def.rule.Warnings, def.schedule.Warnings)
}

// definitions lists rules and schedules in file order.
type definitions []*definition

// rules returns the definitions that are rules.
func (s definitions) rules() (list []*definition) {
	for _, def := range s {
		if !def.Schedule {
			list = append(list, def)
		}
	}
	return list
}

// printWarnings prints the probable mistakes in the definitions, with their lines.
func (s definitions) printWarnings(out io.Writer) {
	for _, def := range s {
		for _, w := range def.warnings() {
			terminal.PrintWarning(out, def.errorAt(w.Loc, errors.New(w.Msg)).Error())
		}
	}
}

// actionChecker validates a rule's action.
type actionChecker func(rules.Action) error

// newChecker returns a validator for rule actions under the given settings, which may be
// nil.
func newChecker(k *config.Automations) actionChecker {
	return actions.New(actions.Options{Settings: func() actions.Settings { return k.Options().Actions }}).Check
}

// loadDefinitions calls readDefinitions with the relay's automation settings. A linked computer
// lacks these settings, so it leaves their checks to the relay.
func (f clientFlags) loadDefinitions(files []string, stream string) (definitions, error) {
	folder, err := f.Path()
	if err != nil {
		return nil, err
	}
	if config.HasLink(folder) {
		return readDefinitions(files, stream, actions.CheckSyntax)
	}

	saved, err := config.ReadFile(folder)
	if err != nil {
		return nil, err
	}
	return readDefinitions(files, stream, newChecker(saved.Automations))
}

// readDefinitions parses and validates files. stream, if set, is the default for
// definitions without streams. It collects as many errors as are printed.
func readDefinitions(files []string, stream string, check actionChecker) (all definitions, err error) {
	var errs terminal.ErrorList
	for _, file := range files {
		text, err := terminal.ReadInput(file, rules.MaxText+1)
		if err != nil {
			return nil, err
		}
		if file == terminal.Stdio {
			file = "standard input"
		}
		drafts, err := rules.Drafts(text)
		if bad, ok := errors.AsType[*rules.TextError](err); ok {
			errs = append(errs, fileError{file, bad.Line, errors.New(bad.Msg)})
		}
		for _, d := range drafts {
			all = append(all, &definition{Draft: d, file: file})
		}
		if err := all.checkCapacity(nil); err != nil {
			return nil, append(errs, err)
		}
	}
	for _, def := range all {
		if errs = append(errs, def.parse(stream, check)...); len(errs) > terminal.MaxErrors {
			return nil, append(errs[:terminal.MaxErrors-1], errors.New("too many errors"))
		}
	}
	errs = append(errs, all.duplicates()...)
	if len(errs) > 0 {
		return nil, errs
	}
	return all, nil
}

// parse decodes and validates the definition.
func (def *definition) parse(stream string, check actionChecker) terminal.ErrorList {
	var err error
	var streams *[]string
	if def.Schedule {
		def.schedule, err = rules.ParseSchedule(def.JSON)
		def.name, streams = def.schedule.Name, &def.schedule.Streams
	} else {
		def.rule, err = rules.Parse(def.JSON)
		def.name, streams = def.rule.Name, &def.rule.Streams
		if err == nil {
			err = check(def.rule.Then)
		}
	}
	if *streams == nil && stream != "" {
		*streams = []string{stream}
	}
	return def.validationErrors(err)
}

// duplicates returns an error for each name that is defined again.
func (s definitions) duplicates() (errs terminal.ErrorList) {
	known := make(map[string]*definition)
	for _, def := range s {
		key := def.kind() + " " + def.name
		if before := known[key]; before != nil && def.name != "" {
			where := fileError{before.file, before.Line(), nil}.position()
			errs = append(errs, fileError{def.file, def.Line("name"), fmt.Errorf("%s %q is already defined at %s", def.kind(), def.name, where)})
		}
		known[key] = def
	}
	return errs
}

// validationErrors splits err into errors with line numbers.
func (def *definition) validationErrors(err error) terminal.ErrorList {
	invalid, ok := errors.AsType[*rules.InvalidError](err)
	if !ok {
		if err == nil {
			return nil
		}
		return terminal.ErrorList{def.errorAt([]string{"then", "action"}, err)}
	}
	var list terminal.ErrorList
	for _, e := range invalid.Errors {
		list = append(list, def.errorAt(e.Loc, errors.New(e.Msg)))
	}
	return list
}

// errorAt attaches the path and line of the field at loc to err.
func (def *definition) errorAt(loc []string, err error) fileError {
	if len(loc) > 0 {
		err = fmt.Errorf("%s: %w", strings.Join(loc, "."), err)
	}
	return fileError{def.file, def.Line(loc...), err}
}

// rejectionError maps the relay's rejection of the definition to lines in its file.
func (def *definition) rejectionError(err error) error {
	rejection, ok := errors.AsType[*automation.Rejection](err)
	if !ok {
		return err
	}
	if len(rejection.Errors) == 0 {
		return def.errorAt(nil, automationError(err))
	}
	var list terminal.ErrorList
	for _, e := range rejection.Errors {
		loc := e.Loc
		for len(loc) > 0 && (loc[0] == "command" || loc[0] == def.kind()) { // strip the request wrapper
			loc = loc[1:]
		}
		list = append(list, def.errorAt(loc, errors.New(e.Msg)))
	}
	return list
}

// fileError is an error at a position in a file.
type fileError struct {
	file string
	line int // 0 for the whole file
	err  error
}

func (e fileError) Error() string { return e.position() + ": " + e.err.Error() }
func (e fileError) Unwrap() error { return e.err }

// position returns "file:line".
func (e fileError) position() string {
	if e.line == 0 {
		return e.file
	}
	return fmt.Sprintf("%s:%d", e.file, e.line)
}
