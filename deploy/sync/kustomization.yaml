# Lets Argo CD or Flux apply a stack from inside the cluster, so that CI needs no credentials that write.
# docs/fleets.md explains it. Copy this folder, and put two files into it:
#   stack.toml   the stack file
#   digest       its approved digest: etcdctl-stack plan stack.toml --json | jq -r .digest > digest
# The Job runs as the identity in deploy/apply.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: etcdctl-stack
# Tells the Jobs of several stacks apart.
namePrefix: orders-
resources: [job.yaml]
configMapGenerator:
  - name: stack
    files: [stack.toml, digest]
images:
  # Your copy of the tool's image: see docs/install.md.
  - { name: etcdctl-stack, newName: etcdctl-stack, newTag: 0.1.0 }
