# docs/operate/kubernetes.md describes the fields.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cairnclusters.cairn.dev}
spec:
  group: cairn.dev
  scope: Namespaced
  names: {kind: CairnCluster, plural: cairnclusters}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Available, type: string, jsonPath: '.status.conditions[?(@.type=="Available")].status'}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Degraded, type: string, jsonPath: '.status.conditions[?(@.type=="Degraded")].status'}
        - {name: Step, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 50, pattern: '^[a-z][a-z0-9-]*$'}
            spec:
              type: object
              required: [image]
              x-kubernetes-validations: [{rule: "self.tls || !has(self.ca)", message: ca needs tls}]
              properties:
                image: {type: string, minLength: 1}
                tls:
                  type: boolean
                  default: true
                  x-kubernetes-validations: [{rule: self == oldSelf, message: cannot change}]
                leaderZone: {type: string, pattern: '^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$'}
                clusterDomain:
                  type: string
                  default: cluster.local
                  x-kubernetes-validations: [{rule: self == oldSelf, message: cannot change}]
                roles: {type: string, default: ""}
                serviceAccountName: {type: string, default: default}
                paused: {type: boolean, default: false}
                replace: {type: array, items: {type: string}}
                backup:
                  type: object
                  required: [storage]
                  properties:
                    storage: {type: string, pattern: '^s3://'}
                    interval: {type: string}
                    retention: {type: string}
                    rate-limit: {x-kubernetes-int-or-string: true}
                    flush-interval: {type: string}
                    key-secret: {type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$'}
                    key-file: {type: string}
                ca:
                  type: object
                  properties:
                    generation: {type: integer, format: int32, minimum: 1, maximum: 1000000, default: 1}
                    clientDelay: {type: string, default: 10m}
                encryption:
                  type: object
                  required: [masterKey]
                  properties:
                    method: {type: string, enum: [aes128-ctr, aes192-ctr, aes256-ctr, plaintext], default: aes256-ctr}
                    dataKeyRotationPeriod: {type: string}
                    masterKey:
                      type: object
                      oneOf: [{required: [secret]}, {required: [kms]}]
                      properties:
                        secret:
                          type: object
                          required: [name]
                          properties:
                            name: {type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$'}
                            key: {type: string, minLength: 1, default: master.key}
                        kms:
                          type: object
                          required: [keyId, region]
                          properties:
                            keyId: {type: string, pattern: '^[\w:/-]+$'}
                            region: {type: string, minLength: 1}
                            endpoint: {type: string, default: ""}
                    previousMasterKey:
                      type: object
                      oneOf: [{required: [secret]}, {required: [kms]}]
                      properties:
                        secret:
                          type: object
                          required: [name]
                          properties:
                            name: {type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$'}
                            key: {type: string, minLength: 1, default: master.key}
                        kms:
                          type: object
                          required: [keyId, region]
                          properties:
                            keyId: {type: string, pattern: '^[\w:/-]+$'}
                            region: {type: string, minLength: 1}
                            endpoint: {type: string, default: ""}
                env:
                  type: array
                  default: []
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string}
                      value: {type: string}
                      valueFrom:
                        type: object
                        properties:
                          secretKeyRef: {type: object, properties: {name: {type: string}, key: {type: string}}}
                # The operator supplies the default of `replicas`, so that it can tell an omission from a removal of servers.
                pd:
                  type: object
                  default: {}
                  properties:
                    replicas: {type: integer, minimum: 1, maximum: 200, not: {enum: [2]}}
                    storage: {type: string, pattern: '^[0-9]+[MGT]i?$', default: 20Gi}
                    storageClassName: {type: string}
                    config: {type: string, default: ""}
                    nodeSelector: {type: object, additionalProperties: {type: string}, default: {}}
                    annotations: {type: object, additionalProperties: {type: string}}
                    tolerations:
                      type: array
                      items:
                        type: object
                        properties:
                          key: {type: string}
                          operator: {type: string, enum: [Equal, Exists]}
                          value: {type: string}
                          effect: {type: string, enum: [NoSchedule, PreferNoSchedule, NoExecute]}
                          tolerationSeconds: {type: integer, format: int64}
                    resources:
                      type: object
                      properties:
                        requests: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                        limits: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                store:
                  type: object
                  default: {}
                  properties:
                    replicas: {type: integer, minimum: 3, maximum: 200}
                    storage: {type: string, pattern: '^[0-9]+[MGT]i?$', default: 200Gi}
                    storageClassName: {type: string}
                    config: {type: string, default: ""}
                    nodeSelector: {type: object, additionalProperties: {type: string}, default: {}}
                    annotations: {type: object, additionalProperties: {type: string}}
                    tolerations:
                      type: array
                      items:
                        type: object
                        properties:
                          key: {type: string}
                          operator: {type: string, enum: [Equal, Exists]}
                          value: {type: string}
                          effect: {type: string, enum: [NoSchedule, PreferNoSchedule, NoExecute]}
                          tolerationSeconds: {type: integer, format: int64}
                    resources:
                      type: object
                      properties:
                        requests: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                        limits: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                edge:
                  type: object
                  default: {}
                  properties:
                    replicas: {type: integer, minimum: 0, maximum: 200}
                    storage: {type: string, pattern: '^[0-9]+[MGT]i?$', default: 200Gi}
                    storageClassName: {type: string}
                    config: {type: string, default: ""}
                    nodeSelector: {type: object, additionalProperties: {type: string}, default: {}}
                    annotations: {type: object, additionalProperties: {type: string}}
                    tolerations:
                      type: array
                      items:
                        type: object
                        properties:
                          key: {type: string}
                          operator: {type: string, enum: [Equal, Exists]}
                          value: {type: string}
                          effect: {type: string, enum: [NoSchedule, PreferNoSchedule, NoExecute]}
                          tolerationSeconds: {type: integer, format: int64}
                    resources:
                      type: object
                      properties:
                        requests: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                        limits: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                http:
                  type: object
                  properties:
                    replicas: {type: integer, minimum: 0, maximum: 200, default: 0}
                    names: {type: array, default: [], items: {type: string, maxLength: 253, pattern: '^[A-Za-z0-9.:-]+$'}}
                    config: {type: string, default: ""}
                    nodeSelector: {type: object, additionalProperties: {type: string}, default: {}}
                    annotations: {type: object, additionalProperties: {type: string}}
                    tolerations:
                      type: array
                      items:
                        type: object
                        properties:
                          key: {type: string}
                          operator: {type: string, enum: [Equal, Exists]}
                          value: {type: string}
                          effect: {type: string, enum: [NoSchedule, PreferNoSchedule, NoExecute]}
                          tolerationSeconds: {type: integer, format: int64}
                    resources:
                      type: object
                      properties:
                        requests: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
                        limits: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}}
            status:
              type: object
              properties:
                conditions: {type: array, default: [], items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
