told: the cluster has an even number of voting members
why: An even number of voting members tolerates no more failures than a cluster with one member fewer.
remedy: Run an odd number of voting members.
effect: later
examples: []
