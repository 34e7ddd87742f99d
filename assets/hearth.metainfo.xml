<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <!-- IDs start with a reversed domain. RFC 8375 reserves home.arpa for home networks. -->
  <id>arpa.home.hearth</id>
  <name>Hearth</name>
  <summary>Sync apps through your own computer</summary>
  <metadata_license>MIT</metadata_license>
  <project_license>MIT</project_license>
  <developer_name>The Hearth authors</developer_name>
  <description>
    <p>
      Hearth runs on a computer at home. It stores end-to-end encrypted changes from local-first apps and delivers them
      in order to your other devices. It also runs automations on JSON events.
    </p>
    <p>Its window shows:</p>
    <ul>
      <li>streams and their entries</li>
      <li>refused requests, with the cause and the fix</li>
      <li>rules, backups and network status</li>
    </ul>
  </description>
  <launchable type="desktop-id">hearth.desktop</launchable>
  <icon type="stock">hearth</icon>
  <categories>
    <category>Network</category>
    <category>FileTransfer</category>
  </categories>
  <provides>
    <binary>hearth</binary>
  </provides>
  <content_rating type="oars-1.1"/>
  <releases>
    <release version="@VERSION@" date="@DATE@"/>
  </releases>
</component>
