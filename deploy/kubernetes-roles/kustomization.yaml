# The cluster of ../kubernetes-tls with roles (docs/operate/security.md). Edit roles.toml first.
#   kubectl apply -n NAMESPACE -k deploy/kubernetes-roles
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes-tls]
configMapGenerator:
  # The name stays the same, so that servers reload a changed file without a restart.
  - {name: cairn-roles, files: [roles.toml], options: {disableNameSuffixHash: true}}
patches:
  - target: {kind: StatefulSet}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.roles-path=/roles/roles.toml}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: roles, mountPath: /roles, readOnly: true}}
      - {op: add, path: /spec/template/spec/volumes/-, value: {name: roles, configMap: {name: cairn-roles}}}
