told: the StatefulSet cannot create a pod
why: A ResourceQuota, an admission policy or a webhook rejects the pod or its claim.
remedy: Correct the quota, policy or pod template that the error names. Keep the claims.
effect: does-not-start
examples: []
