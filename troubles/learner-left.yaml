told: a member is still a learner
why: A learner does not vote, and rejects most requests.
remedy: Promote the learner once it has caught up. Until then, point clients at voting members.
effect: later
examples: []
