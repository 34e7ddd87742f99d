package config

import (
	"reflect"
	"slices"
	"testing"

	"hearth/relay/admin"
)

// leafFields returns the exported fields of T, with embedded structs flattened.
func leafFields[T any]() []reflect.StructField {
	return slices.DeleteFunc(reflect.VisibleFields(reflect.TypeFor[T]()), func(f reflect.StructField) bool {
		return f.Anonymous || !f.IsExported()
	})
}

func TestEveryFileFieldHasOneKey(t *testing.T) {
	var f File
	keys := make(map[any]int)
	for _, field := range f.fields() {
		keys[field]++
	}

	for _, field := range leafFields[File]() {
		pointer := reflect.ValueOf(&f).Elem().FieldByIndex(field.Index).Addr().Interface()
		if n := keys[pointer]; n != 1 {
			t.Errorf("File.%s has %d keys, want 1", field.Name, n)
		}
	}
}

// Each field of a change has one entry, which resolves the value of the same name.
func TestEveryChangeFieldHasOneEntry(t *testing.T) {
	for _, field := range leafFields[admin.Change]() {
		var change admin.Change
		reflect.ValueOf(&change).Elem().FieldByIndex(field.Index).Set(reflect.New(field.Type.Elem()))

		var values admin.Values
		entries := slices.DeleteFunc(table(new(File), Overrides{}, &values, change), func(e entry) bool { return !e.changed })
		if len(entries) != 1 {
			t.Errorf("Change.%s has %d entries, want 1", field.Name, len(entries))
			continue
		}

		entries[0].resolve()
		hasOrigin := field.Name != "Login" && field.Name != "RequireKeys"
		if hasOrigin && reflect.ValueOf(values).FieldByName(field.Name).IsZero() {
			t.Errorf("the entry of Change.%s does not set Values.%[1]s", field.Name)
		}
	}
}

func TestEveryValueIsResolved(t *testing.T) {
	values := Settings{ForFolder("data"), File{RequireKeys: new(true)}}.Values()
	for _, field := range leafFields[admin.Values]() {
		// The server asks the operating system for Login.
		if field.Name != "Login" && reflect.ValueOf(values).FieldByIndex(field.Index).IsZero() {
			t.Errorf("Values.%s has no entry", field.Name)
		}
	}
}

func TestChangedParts(t *testing.T) {
	change := admin.Change{
		Name: new("a"), Port: new(1),
		Tray:       new(true),
		BackupKeep: new(1),
	}

	want := []Part{PartBackups, PartNetwork, PartDesktop}
	if got := ChangedParts(change); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
