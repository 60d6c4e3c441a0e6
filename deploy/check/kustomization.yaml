# Runs an hourly check, a continuous check and a weekly test restore against an etcd cluster.
# Follow the setup steps in docs/monitor.md, then run: kubectl apply -k deploy/check
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: etcd-check
resources: [namespace.yaml, cronjob.yaml, cronjob-try.yaml, deployment.yaml] # add podmonitor.yaml for the Prometheus Operator
images:
  - name: quorumbench
    newName: registry.example.com/quorumbench # replace with your image
    newTag: 1.0.0
