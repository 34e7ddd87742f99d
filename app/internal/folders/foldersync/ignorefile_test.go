package foldersync

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestDoubtfulRules(t *testing.T) {
	const private = "Private/raw [1]/f.JPG"
	for _, text := range []string{
		`Private\raw*`, `Private\`, `\Private\*`, `.\Private`, "./Private", `"Private"`, "'Private/'", "“Private”", "  Private", "Private\t", "private", "*.jpg",
		"Private # secret", "(?d)(?i)Private", "raw [1]", "raw [1*", "Private//raw*", "x\rPrivate\r", "/home/me/Notes/Private", "~/Notes/Private",
		`C:\Users\me\Notes\Private`, "*\n!*/\n!*.JPG\n./Private",
		"*.{log,JPG}", "*.{log, jpg}", "{Private,Taxes}/", "{e,f}.{JPG,png}", "*.log, *.JPG", "*.JPG *.log", "*.log;*.JPG",
	} {
		rules, err := rulesOf(t, files{ignoreName: text})
		check(t, err)
		if err := rules.check(private, false); !errors.Is(err, errDoubtful) {
			t.Errorf("%q: got %v", text, err)
		}
		if err := rules.check("Public", true); err != nil {
			t.Errorf("%q excludes another directory: %v", text, err)
		}
	}

	for _, name := range []string{".hearthignore.txt", "hearthignore", ".HearthIgnore", ".hearth-ignore", ".hearthignore.local.txt", "Private/.hearthignore"} {
		rules, err := rulesOf(t, files{name: "raw*"})
		check(t, err)
		if err := rules.check(private, false); !errors.Is(err, errDoubtful) || !strings.Contains(err.Error(), "line 1 of "+name) {
			t.Errorf("%s: got %v", name, err)
		}
	}

	for _, text := range []string{
		"private\n!Private", "*.JPG\n![e-g].JPG", "Private #2", "# Private", "/Notes/*", "**/Notes/*", `Private\ raw*`,
		"*.{log,cr2}", "{Private}", "# *.{log,JPG}", "#{a,Private}", "IMG *.JPG",
	} {
		rules, err := rulesOf(t, files{ignoreName: text, "other/" + ignoreName: "*"})
		check(t, err)
		if err := rules.check(private, false); err != nil {
			t.Errorf("%q: got %v", text, err)
		}
	}

	for want, content := range map[string]files{"plain text": {".hearthignore.rtf": `{\rtf1 Private}`}, "cloud": {"..hearthignore.icloud": "stub"}} {
		if _, err := rulesOf(t, content); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v", content, err)
		}
	}
}

func TestCommentThatNamesAPath(t *testing.T) {
	for want, lines := range map[error][]string{
		errDoubtful: {"#old", "#Old/", "#old/*", "#old/**", "(?d)#old", `"#old"`, "#old # a bin"},
		errIgnored:  {`\#old`, "/#old"},
		nil:         {"# old", "#", "##old", "#*", "#o*", "#older", "#old\n!#old"},
	} {
		for _, line := range lines {
			rules, err := rulesOf(t, files{ignoreName: line})
			check(t, err)
			if got := rules.check("#old/f", false); !errors.Is(got, want) {
				t.Errorf("%q: got %v, want %v", line, got, want)
			}
			if rules.match("old/f", false) || rules.match("#/f", false) {
				t.Errorf("%q excludes another directory", line)
			}
		}
	}
}

func TestBracketsAroundLettersBeyondASCII(t *testing.T) {
	for line, want := range map[string]map[string]bool{
		"[Ää]rzte":      {"Ärzte": true, "ärzte": true, "Arzte": false, "Ärztin": false},
		"/[Лл]ично[её]": {"Личное": true, "личноё": true, "Лично": false},
		"[а-я]*":        {"фото": true, "photo": false},
		"[!ä]l":         {"öl": true, "öle": false},
		`\[Ägypten\]`:   {"[Ägypten]": true, "Ägypten": false},
		"[a-c]x":        {"ax": true, "aax": false},
	} {
		rules, err := rulesOf(t, files{ignoreName: line})
		check(t, err)
		for name, excluded := range want {
			if rules.match(name, true) != excluded {
				t.Errorf("%s: %s is excluded: %t", line, name, !excluded)
			}
		}
	}
}

func TestLinesThatStopTheSync(t *testing.T) {
	encode := func(order unicode.Endianness, text string) string {
		encoded, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
		check(t, err)
		return encoded
	}
	little := encode(unicode.LittleEndian, "*.log\r\n")
	big := encode(unicode.BigEndian, "*.log\r\n")

	for _, text := range []string{
		"*.log\n#include rules\n", "*.log\r\n  #include\td/rules\r\n", "*.log\n#include /d\\rules",
		little + "/Private\r\n", little + "/Private/\n", little + "Büro\n", big + "/Private/\n", little + "B\xfcro\r\n",
		little + "/Private\r\n" + little[2:], encode(unicode.LittleEndian, "*.log\n\ufffd"),
	} {
		_, err := rulesOf(t, files{ignoreName: text, "rules": "*.key", "d/rules": "*.key"})
		if err == nil || !strings.HasPrefix(err.Error(), "line 2 of "+ignoreName) {
			t.Errorf("%q: got %v", text, err)
		}
	}

	harmless := []string{
		"#include missing", "# include rules", "#include rules here", "#include d", "#include ../Notes/rules", "#included rules",
		"# 😊", "😊\n", "# ਪੰਜਾਬੀ", addRules("", "#include rules"),
	}
	for _, text := range harmless {
		for _, saved := range []string{text, encode(unicode.LittleEndian, text), encode(unicode.BigEndian, text)} {
			if _, err := rulesOf(t, files{localIgnoreName: saved, "rules": "*.key", "d": emptyDir}); err != nil {
				t.Errorf("%q: %v", saved, err)
			}
		}
	}
}

func TestStoppedComputerReceivesCorrectedRules(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "#include rules\n"})
	b.apply(files{"rules": "key\n", "key": "private"})
	if _, err := b.Sync(t.Context()); err == nil {
		t.Fatal("the sync has not stopped")
	}

	a.apply(files{ignoreName: "key\n"})
	syncAll(a, b, a)
	wantFiles(files{ignoreName: "key\n", "rules": "key\n"}, a)
}

// Release 0.11 obeyed UTF-16 without a mark, and copied it as it was.
func TestUnmarkedRulesAreNotLifted(t *testing.T) {
	t.Parallel()
	for _, unmarked := range []string{"k\x00e\x00y\x00\n\x00", "\x00k\x00e\x00y\x00\n"} {
		_, a, b := pair(t, nil)
		b.apply(files{ignoreName: unmarked, "key": "private"})
		b.sendAsEarlierRelease(ignoreName)
		if _, err := b.Sync(t.Context()); !strings.Contains(fmt.Sprint(err), ignoreName+": line 1: unsupported text encoding") {
			t.Errorf("%q: got %v, want a refusal of the encoding", unmarked, err)
		}

		_, _ = a.Sync(t.Context()) // it receives the file, and may stop
		a.apply(files{ignoreName: gone})
		syncAll(a)
		b.apply(files{"notes": "public"})
		for range 2 {
			if _, err := b.Sync(t.Context()); err != nil {
				t.Errorf("%q: %v", unmarked, err)
			}
		}
		if stored := b.stored(); stored["private"] || !stored["public"] {
			t.Errorf("%q: uploaded %v, want only the public file", unmarked, stored)
		}
	}
}

func TestListThatIncludesNothingIsReported(t *testing.T) {
	for line, reported := range map[string]bool{"!*.{jpg,png}": true, "!*.jpg, *.png": true, "!*.jpg": false, `!\{a,b}`: false} {
		rules, err := rulesOf(t, files{ignoreName: "*\n" + line})
		check(t, err)

		var got error
		rules.syntaxErrors(func(_ string, err error) { got = err })
		if (got != nil) != reported || reported && !strings.HasPrefix(got.Error(), "line 2 ") {
			t.Errorf("%s: got %v", line, got)
		}
	}
}

// Whatever precedes it, a quoted name on the last line is held back.
func FuzzIgnoreFile(f *testing.F) {
	for _, text := range []string{"", "!*", `C:\Notes\x`, "/notes/", "![", "\"\r!\\", "é/notes/ # x", "{!a,}{b,c}", "*.a, *.b", "[ä][!ö]\\[", "\xff\xfea\x00b\n"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if line := appendedLine([]byte(text), text); line > 1+strings.Count(text, "\n") {
			t.Errorf("there is no line %d", line)
		}
		if parseIgnoreFile(ignoreName, text+"\n\"Private\"", "Notes").doubt("d/Private", true) == nil {
			t.Error("the directory is not held back")
		}
	})
}

func TestDoubtfulPathsWait(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(nil)
		a.apply(files{
			ignoreName: `Private\raw`, "Private/raw/f": "private", "Private/g": "1",
			"d/" + ignoreName: "/secret", "d/secret": "private", "e/" + ignoreName: "\xff", "e/f": "private",
		})
		a.wantProblems(map[string]string{"Private/raw": "line 1 of .hearthignore", "d/secret": "top of the folder", "e": "UTF-8"})
		a.apply(files{"e": gone})
		a.wantNotices(map[string]string{"Private/raw": "line 1", "d/secret": "line 1"})
		syncAll(b)

		a.apply(files{ignoreName: "Private/raw", "d/" + ignoreName: gone, "d/secret": "1"})
		syncAll(a, b)
		wantFiles(files{ignoreName: "Private/raw", "Private/g": "1", "d/secret": "1"}, b)
		if b.stored()["private"] {
			t.Error("a doubtful file was uploaded")
		}
	})
}
