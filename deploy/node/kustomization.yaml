# A three-member cluster of the built-in server (`bench node`). Applications in the same namespace use http://bench-node:2379.
# Never use it as the datastore of the Kubernetes cluster that runs it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [service.yaml, statefulset.yaml, poddisruptionbudget.yaml, networkpolicy.yaml]
images:
  - name: quorumbench
    newName: registry.example.com/quorumbench # replace with your image
    newTag: 1.0.0
