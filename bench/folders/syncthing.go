package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// syncthingConfig turns off everything that contacts other hosts. In Syncthing's favor, it
// shortens the watcher's delay from ten seconds to one, and keeps the normal priority.
const syncthingConfig = `<configuration version="36">
<folder id="bench" path=%[1]q type="sendreceive" rescanIntervalS="3600" fsWatcherEnabled="true" fsWatcherDelayS="1">
	<device id=%[2]q/><device id=%[3]q/>
</folder>
<device id=%[2]q><address>tcp://%[5]s:22000</address><allowedNetwork>%[5]s/32</allowedNetwork></device>
<device id=%[3]q><address>tcp://%[6]s:22001</address><allowedNetwork>%[6]s/32</allowedNetwork></device>
<gui enabled="true"><address>127.0.0.1:838%[4]d</address><apikey>bench</apikey></gui>
<options>
	<listenAddress>tcp://%[7]s:2200%[4]d</listenAddress>
	<globalAnnounceEnabled>false</globalAnnounceEnabled>
	<localAnnounceEnabled>false</localAnnounceEnabled>
	<relaysEnabled>false</relaysEnabled>
	<natEnabled>false</natEnabled>
	<stunKeepaliveStartS>0</stunKeepaliveStartS>
	<urAccepted>-1</urAccepted>
	<crashReportingEnabled>false</crashReportingEnabled>
	<autoUpgradeIntervalH>0</autoUpgradeIntervalH>
	<reconnectionIntervalS>%[8]d</reconnectionIntervalS>
	<setLowPriority>false</setLowPriority>
</options>
</configuration>`

// syncthing runs two directly connected instances of Syncthing 1.
type syncthing struct {
	far  bool // the second computer is behind a slow line
	idle bool // dial at the default interval, which costs less CPU time
}

func (s syncthing) start(ctx context.Context, t *trial) error {
	command := func(side string, args ...string) *exec.Cmd {
		flags := []string{"--home", t.path(side + "-home"), "--no-default-folder", "--skip-port-probing"}
		cmd := commandOn(ctx, s.far && side == "b", slices.Concat([]string{"syncthing"}, args, flags))
		cmd.Env = append(os.Environ(), "STMONITORED=yes") // one process, without the monitor
		return cmd
	}

	hosts := [2]string{"127.0.0.1", "127.0.0.1"}
	if s.far {
		hosts = [2]string{"10.0.1.2", "10.0.2.2"}
	}

	dialSeconds := 5
	if s.idle {
		dialSeconds = 60
	}

	var ids [2]string
	for i, side := range sides {
		if _, err := output(command(side, "generate")); err != nil {
			return err
		}
		id, err := output(command(side, "serve", "--device-id"))
		if err != nil {
			return err
		}
		ids[i] = strings.TrimSpace(string(id))
	}
	for i, side := range sides {
		config := fmt.Appendf(nil, syncthingConfig, t.path(side), ids[0], ids[1], i, hosts[0], hosts[1], hosts[i], dialSeconds)
		if err := os.WriteFile(t.path(side+"-home", "config.xml"), config, 0o600); err != nil {
			return err
		}
		if err := t.spawn(ctx, command(side, "serve", "--no-browser", "--no-upgrade"), side+"/.stfolder"); err != nil {
			return err
		}
	}
	return nil
}

func (syncthing) scan(ctx context.Context, t *trial) error {
	gui := "127.0.0.1:8380"
	client := http.DefaultClient
	if t.upload {
		gui = "127.0.0.1:8381"
		client = &http.Client{Transport: &http.Transport{DialContext: dialFromFar, DisableKeepAlives: true}}
	}

	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+gui+"/rest/db/scan?folder=bench", http.NoBody)
	if err != nil {
		return err
	}
	request.Header.Set("X-API-Key", "bench")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("scan: %s", response.Status)
	}
	return nil
}
