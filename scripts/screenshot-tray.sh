#!/usr/bin/env bash
# Usage: screenshot-tray.sh HEARTH FILE
# Saves a picture of the tray's menu in the panel of Xfce. screenshots.sh runs it on its display,
# with a session bus of its own.
set -euo pipefail

hearth=$1 file=$2
started=()
trap 'kill "${started[@]}"; wait' EXIT

# A panel at the top of the screen, whose tray is in the right corner.
mkdir -p "$HOME/.config/xfce4/xfconf/xfce-perchannel-xml"
cat >"$HOME/.config/xfce4/xfconf/xfce-perchannel-xml/xfce4-panel.xml" <<'XML'
<channel name="xfce4-panel" version="1.0">
  <property name="configver" type="int" value="2"/>
  <property name="panels" type="array">
    <value type="int" value="1"/>
    <property name="panel-1" type="empty">
      <property name="position" type="string" value="p=6;x=0;y=0"/>
      <property name="position-locked" type="bool" value="true"/>
      <property name="length" type="uint" value="100"/>
      <property name="size" type="uint" value="32"/>
      <property name="plugin-ids" type="array"><value type="int" value="1"/><value type="int" value="2"/></property>
    </property>
  </property>
  <property name="plugins" type="empty">
    <property name="plugin-1" type="string" value="separator">
      <property name="expand" type="bool" value="true"/>
      <property name="style" type="uint" value="0"/>
    </property>
    <property name="plugin-2" type="string" value="systray"/>
  </property>
</channel>
XML

NO_AT_BRIDGE=1 xfce4-panel &>/dev/null &
started+=($!)
display -size 1x1 -window root 'xc:#dfe3e8' || true # it paints the background, and exits with 1
sleep 3

echo '{"name": "Desktop", "share": true}' >"$HOME/settings.json"
"$hearth" --minimized --data "$HOME" 2>/dev/null &
started+=($!)
sleep 5

xdotool mousemove 1264 16 click 3
sleep 2
import -window root -crop 420x215+860+0 +repage +dither -colors 255 -strip "png8:$file"
xdotool key Escape
