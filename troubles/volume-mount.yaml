told: a volume cannot be attached or mounted
why: The volume is still attached to another node, its storage driver fails, or a Secret, ConfigMap or host path is missing.
remedy: Check the volume that the event names, and the log of its storage driver. Keep the data volume's claim, because deleting the claim can delete the member's data.
effect: does-not-start
examples: []
