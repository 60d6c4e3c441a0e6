told: the container image cannot be pulled
why: The image or tag does not exist, the registry requires credentials, or the node cannot reach the registry. Bitnami moved its versioned images to docker.io/bitnamilegacy in 2025.
remedy: Check the image name and tag, the pull secret, and the node's access to the registry.
effect: does-not-start
examples: []
