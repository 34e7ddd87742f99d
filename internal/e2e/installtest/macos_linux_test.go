package installtest

import (
	"encoding/binary"
	"encoding/json"
	"image/png"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

func TestMacBundle(t *testing.T) {
	needtest.Program(t, "python3")
	bundle := filepath.Join(t.TempDir(), "Hearth.app")
	run(t, 0, nil, "packaging/bundle-macos.sh", program, newManual(t, "index.html"), bundle)
	contents := bundle + "/Contents/"

	var info struct {
		CFBundleName, CFBundleIdentifier, CFBundleShortVersionString string
		CFBundleExecutable, CFBundleIconFile                         string
		NSLocalNetworkUsageDescription                               string
		NSBonjourServices                                            []string
	}
	const toJSON = `import json, plistlib, sys; print(json.dumps(plistlib.load(open(sys.argv[1], "rb"))))`
	check(t, json.Unmarshal([]byte(run(t, 0, nil, "python3", "-c", toJSON, contents+"Info.plist")), &info))
	metadata := read(t, "../../../FyneApp.toml")
	wantText(t, metadata, `Name = "`+info.CFBundleName+`"`)
	wantText(t, metadata, `Version = "`+info.CFBundleShortVersionString+`"`)
	wantText(t, metadata, `ID = "`+info.CFBundleIdentifier+`"`)
	wantText(t, info.NSLocalNetworkUsageDescription, "Hearth finds")
	if want := []string{"_efema._tcp"}; !slices.Equal(info.NSBonjourServices, want) {
		t.Errorf("Bonjour services = %q, want %q", info.NSBonjourServices, want)
	}
	wantFiles(t, contents, "Info.plist", "MacOS/"+info.CFBundleExecutable,
		"Resources/LICENSE", "Resources/THIRD-PARTY-LICENSES",
		"Resources/completion/_hearth", "Resources/completion/hearth.bash", "Resources/completion/hearth.fish",
		"Resources/"+info.CFBundleIconFile, "Resources/manual/index.html")
	run(t, 0, nil, contents+"MacOS/"+info.CFBundleExecutable)

	icon := read(t, contents+"Resources/"+info.CFBundleIconFile)
	for _, kind := range []string{"icns", "ic09"} {
		if want := binary.BigEndian.AppendUint32([]byte(kind), uint32(len(icon))); icon[:8] != string(want) {
			t.Fatalf("icon header = %q, want %q", icon[:8], want)
		}
		icon = icon[8:]
	}
	if size, err := png.DecodeConfig(strings.NewReader(icon)); err != nil || size.Width != 512 || size.Height != 512 {
		t.Errorf("icon is %d×%d, %v; want 512×512", size.Width, size.Height, err)
	}
}
