# The targets that build and test the packages. The Makefile at the top includes this file.

##@ Packages

# objdump comes with the compiler.
PACKAGE_PACKAGES := librsvg2-bin desktop-file-utils appstream xz-utils zip

# Tools to create a clean Debian system and to drive Hearth in it.
PACKAGE_TEST_PACKAGES := debootstrap iproute2 xvfb openbox xdotool imagemagick curl unzip

# Checks the manual and the license notices in the packages that follow it.
CHECK_PACKAGES := $(GO_TEST) -count 1 -run '^TestPackagesAreComplete$$' ./internal/manual/generate -args

# A cross-compiler for Windows, and Wine to run its output. A test ends after 30 minutes.
# The shell detaches the test from the terminal's input.
MINGW_PACKAGE := gcc-mingw-w64-x86-64-win32
WINE_PACKAGES := $(MINGW_PACKAGE) wine wine64 iproute2 curl
WINE_TEST := scripts/confine.sh bash -c 'timeout --foreground --kill-after=1m 30m "$$@" </dev/null; exit' bash

HEADLESS := linux/amd64 linux/arm64 linux/arm windows/amd64 darwin/arm64

package-macos: $(if $(MAC),build manual) ## Build dist/Hearth.app; needs a Mac
	@[[ -n "$(MAC)" ]] || { echo "The macOS window needs Apple's SDK: run make package-macos on a Mac." >&2; exit 1; }
	packaging/bundle-macos.sh bin/hearth bin/manual dist/$(BUNDLE)

headless: $(HEADLESS:%=headless/%) ## Cross-compile the program without the window

# On Raspberry Pi OS, armhf includes the ARMv6 of the Pi 1 and Zero. Go's default is ARMv7.
headless/linux/arm: export GOARM := 6

# One target per platform, so that a failure names it.
$(HEADLESS:%=headless/%): headless/%: check-go
	GOOS=$(*D) GOARCH=$(*F) $(BUILD_HEADLESS) -o bin/hearth-$(*D)-$(*F)$(if $(filter windows,$(*D)),.exe) ./app

package: build headless manual ## Build the Debian packages, also for ARM, and the archives in dist
	@scripts/apt-install.sh $(PACKAGE_PACKAGES)
	packaging/package.sh '$(VERSION)' $(HEADLESS)

package-test: package ## Install the Debian packages in a clean Debian, use and remove them; needs root
	@scripts/apt-install.sh $(PACKAGE_TEST_PACKAGES)
	$(CHECK_PACKAGES) dist/hearth*.deb dist/hearth-*.tar.xz dist/hearth-*-headless-*
	@mkdir -p .cache/package-test
	@packaging/clean-debian.sh .cache/clean-debian.tar dist/hearth_*.deb
	scripts/confine.sh packaging/package-test.sh dist/hearth_*.deb dist/hearth-headless_*_$$(dpkg --print-architecture).deb \
		dist/hearth-*-headless-linux-$$(go env GOARCH).tar.gz .cache/clean-debian.tar .cache/package-test

test-arm: export CI := true
test-arm: export HEARTH_TEST_ALL := 1
test-arm: headless/linux/amd64 headless/linux/arm64 headless/linux/arm ## Test both ARM programs under qemu-user; needs root
	@scripts/apt-install.sh qemu-user iproute2
	HEARTH_HEADLESS_DIR='$(CURDIR)/bin' $(GO_TEST) $(CONFINED) -count 1 -run '^TestARM$$' ./app
	CGO_ENABLED=0 GOARCH=arm GOARM=6 $(GO_TEST) -exec 'qemu-arm -cpu arm1176' -run '^TestLateDate' ./app/internal/folders/foldersync

package-windows: headless/windows/amd64 manual ## Cross-build the Windows installer and zip in dist
	@scripts/apt-install.sh $(MINGW_PACKAGE) nsis imagemagick zip
	packaging/package-windows.sh bin/hearth-windows-amd64.exe '$(LDFLAGS)'

test-windows: package-windows smoke-windows ## Install, use and uninstall the Windows package under Wine; needs root
	@scripts/apt-install.sh xvfb openbox xdotool tesseract-ocr libgl1 libgl1-mesa-dri fonts-wine unzip
	$(CHECK_PACKAGES) dist/hearth-$(VERSION)-windows-amd64.zip
	@mkdir -p .cache/$@
	$(WINE_TEST) packaging/wine/desktop.sh dist/hearth-*-setup.exe bin/hearth-linux-amd64 .cache/$@
	$(MAKE) --no-print-directory windows-mishaps

windows-mishaps: headless/linux/amd64 # the part of test-windows that needs no package
	@scripts/apt-install.sh $(WINE_PACKAGES) xvfb xdotool imagemagick tesseract-ocr libgl1 libgl1-mesa-dri fonts-wine
	CGO_ENABLED=1 GOOS=windows CC=x86_64-w64-mingw32-gcc \
		scripts/planted-panic.sh -tags migrated_fynedo -ldflags '$(LDFLAGS) -H windowsgui' -o .cache/$@/hearth-desktop.exe
	$(WINE_TEST) packaging/wine/mishaps.sh .cache/$@/hearth-desktop.exe bin/hearth-linux-amd64 .cache/$@

smoke-windows: headless/windows/amd64 headless/linux/amd64 ## Test the headless Windows program under Wine; needs root
	@scripts/apt-install.sh $(WINE_PACKAGES)
	CGO_ENABLED=0 GOOS=windows go test -c -vet=off -o .cache/$@/ ./internal/connect/localuser ./internal/base/durable ./relay/automation/actions
	$(WINE_TEST) packaging/wine/headless.sh bin/hearth-windows-amd64.exe bin/hearth-linux-amd64 .cache/$@

folders-windows: ## Run the folder tests under Wine, or those that RUN matches; needs root
	@scripts/apt-install.sh $(WINE_PACKAGES)
	CGO_ENABLED=0 GOOS=windows go test -c -vet=off -o .cache/$@/ ./app/internal/folders/foldersync ./app/internal/folders/folderwatch
	$(WINE_TEST) packaging/wine/folders.sh .cache/$@ -test.short -test.run '$(RUN)'

.PHONY: package-macos headless $(HEADLESS:%=headless/%) package package-test test-arm package-windows test-windows windows-mishaps smoke-windows folders-windows
