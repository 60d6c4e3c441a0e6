told: the cluster loses quorum if one more member fails
why: Every write needs a majority of all voting members. Members that are down or were never started still count toward the total.
remedy: Bring back the members that are down. Run three or five members.
effect: later
caused-by:
  voter: [any-does-not-start, any-ends, any-wrong-data, any-away, never-started]
examples: []
