# The cluster of ../kubernetes with mutual TLS.
#   kubectl apply -n NAMESPACE -k deploy/kubernetes-tls
# It needs the Secret cairn-tls with ca.crt, tls.crt and tls.key (PKCS #8). The certificate must be valid for clients and
# servers, and list pd.NAMESPACE.svc, *.pd-member.NAMESPACE.svc and *.store.NAMESPACE.svc. Probes need no certificate.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
patches:
  - target: {kind: StatefulSet, name: pd}
    patch: |-
      - {op: test, path: /spec/template/spec/containers/0/args/1, value: --set=security.allow-plaintext=true}
      - {op: remove, path: /spec/template/spec/containers/0/args/1}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.cacert-path=/tls/ca.crt}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.cert-path=/tls/tls.crt}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.key-path=/tls/tls.key}
      - {op: replace, path: /spec/template/spec/containers/0/env/2/value, value: https}
      - {op: add, path: /spec/template/spec/containers/0/readinessProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/startupProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/livenessProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: tls, mountPath: /tls, readOnly: true}}
      - {op: add, path: /spec/template/spec/volumes, value: [{name: tls, secret: {secretName: cairn-tls, defaultMode: 0440}}]}
      - {op: add, path: /spec/template/metadata/annotations/prometheus.io~1scheme, value: https}
  - target: {kind: StatefulSet, name: store}
    patch: |-
      - {op: test, path: /spec/template/spec/containers/0/args/1, value: --set=security.allow-plaintext=true}
      - {op: remove, path: /spec/template/spec/containers/0/args/1}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.ca-path=/tls/ca.crt}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.cert-path=/tls/tls.crt}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --set=security.key-path=/tls/tls.key}
      - {op: add, path: /spec/template/spec/containers/0/readinessProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/startupProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/livenessProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: tls, mountPath: /tls, readOnly: true}}
      - {op: add, path: /spec/template/spec/volumes, value: [{name: tls, secret: {secretName: cairn-tls, defaultMode: 0440}}]}
      - {op: add, path: /spec/template/metadata/annotations/prometheus.io~1scheme, value: https}
