package streamlog

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/internal/base/durable"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

func (v *View) chooseFormat() {
	periods := v.state.Per != ""
	items := []*fyne.MenuItem{
		widgets.NewMenuItem("CSV, for a spreadsheet", func() { v.chooseFile(".csv", periods) }),
		widgets.NewMenuItem("JSON lines, exact", func() { v.chooseFile(".jsonl", periods) }),
	}
	if !periods && v.state.showsGroups() && v.state.showsNumbers() {
		items = append(items, widgets.NewMenuItem("CSV of the numbers", func() { v.chooseFile(".csv", true) }))
	}
	widgets.ShowMenu(v.footer.save, items...)
}

// saveTitle says what the button saves.
func (v *View) saveTitle() string {
	if v.listing.search == nil {
		return "Save all"
	}
	return "Save matches"
}

// chooseFile asks where to save the matches, or their numbers. A typed extension overrides the suggested format.
func (v *View) chooseFile(extension string, numbers bool) {
	title := v.saveTitle()
	if numbers {
		title = "Save the numbers"
	} else if v.state.showsGroups() {
		title = "Save " + newestOfEach(v.state.Group)
	}
	if v.Unlocked() {
		title += ", decrypted"
	}
	id, unlocked := shell.IDOf(v.stream), v.Unlocked()

	w := widgets.WindowOf(v.Content)
	widgets.FileDialog{
		Title:      title,
		Path:       shell.StreamFileName(v.stream.Name, extension),
		Extensions: []string{extension, ".csv", ".jsonl", ".ndjson", ".json"},
	}.Save(w, func(path string) {
		if !v.shows(id) || unlocked != v.Unlocked() {
			shell.ShowNotSaved(w)
			return
		}
		v.save(title, path, numbers)
	})
}

// save writes the matches or their numbers to path, which is unchanged on failure. Of each group,
// it writes the newest match.
func (v *View) save(title, path string, numbers bool) {
	fileFormat := browse.JSONLines
	if strings.EqualFold(filepath.Ext(path), ".csv") {
		fileFormat = browse.CSVWith(browse.Columns{Names: v.state.fields()})
	}
	reader := v.reader
	kind := v.kind
	query := v.listing.selection
	query.Now = v.env.Now()
	field := v.state.Chart

	transfer := shell.Transfer{Title: title, Noun: "Saving", Amount: percent}
	transfer.Run(v.env, widgets.WindowOf(v.Content), func(ctx context.Context, progress func(done, total uint64)) (string, error) {
		var count uint64
		err := durable.Replace(path, func(f *os.File) (err error) {
			if numbers {
				count, err = reader.SaveStats(ctx, f, fileFormat, query, field, progress)
			} else {
				count, err = reader.Save(ctx, f, fileFormat, query, progress)
			}
			return cmp.Or(err, ctx.Err()) // Cancel keeps the old file
		})
		if err != nil {
			return "", shell.WriteError(path, err)
		}

		saved := kind.count(count)
		if numbers {
			saved = format.Plural(count, "row", "rows")
		} else if query.LatestBy != "" && query.Changes == "" {
			saved += ", " + newestOfEach(query.LatestBy) + ","
		}
		result := fmt.Sprintf("Saved %s to\n%s", saved, path)
		if kind == Encrypted && !reader.Unlocked() {
			result += "\nThe entries are still encrypted. Unlock the stream to save their content."
		}
		return result, nil
	})
}

func newestOfEach(field string) string { return "the newest match of each " + shortLabel(field) }

func percent(done, total uint64) string { return format.Number(100*done/max(total, 1)) + " %" }
