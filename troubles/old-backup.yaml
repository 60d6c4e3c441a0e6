told: there is no recent backup
why: If a majority of the members is permanently lost, you also lose everything written since the last backup.
remedy: Take a backup now, and schedule one every few hours, stored on another host.
effect: later
examples: []
