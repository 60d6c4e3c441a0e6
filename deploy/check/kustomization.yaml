# Checks etcd every hour, watches it meanwhile, and tries a snapshot every week: kubectl apply -k deploy/check.
# docs/install.md says what to set before.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: etcd-check
resources: [namespace.yaml, cronjob.yaml, cronjob-try.yaml, deployment.yaml] # and podmonitor.yaml for Prometheus' operator
images:
  - name: quorumbench
    newName: registry.example.com/quorumbench # yours
    newTag: 0.1.0
