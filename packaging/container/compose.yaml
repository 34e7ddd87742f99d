# A relay for the devices on the LAN. See docs/relay/container.md.
services:
  hearth:
    build:
      context: ../..
      dockerfile: packaging/container/Containerfile
    container_name: hearth
    restart: unless-stopped
    stop_grace_period: 1m

    # Devices find the relay with mDNS, which does not cross a container's own network.
    network_mode: host
    environment:
      HEARTH_NAME: NAS # the default comes from the host name, which may change with the container
      HEARTH_SHARE: "true"
      TZ: Europe/Berlin

    # This user must own both folders. Mount folders, never settings.json by itself.
    user: "1000:1000"
    volumes:
      - /srv/hearth:/data
      - /mnt/backup/hearth:/backups

    cap_drop: [ALL]
    security_opt: [no-new-privileges]
