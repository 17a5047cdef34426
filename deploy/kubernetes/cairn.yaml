# Three PDs and three stores, each on its own node, without TLS; ../kubernetes-tls adds mutual TLS.
#   kubectl apply -n NAMESPACE -k deploy/kubernetes
# Clients connect to pd.NAMESPACE.svc:2379. Only pods with the label cairn-access=client or cairn-access=monitoring are
# admitted, from this namespace or from one with the label cairn-access=allowed.
#
# A pod is ready once it has caught up (/ready?level=full), so neither a rolling update nor a drain takes down a second
# pod before then. Clients reach PDs and stores by their pod DNS names, which resolve whether or not the pod is ready.
apiVersion: v1
kind: Service
metadata: {name: pd}
spec:
  selector: {app: cairn-pd}
  ports: [{name: client, port: 2379}]
---
apiVersion: v1
kind: Service
metadata: {name: pd-member}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: cairn-pd}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}]
---
apiVersion: v1
kind: Service
metadata: {name: store}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: cairn-store}
  ports: [{name: client, port: 20160}, {name: status, port: 20180}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: cairn}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [cairn-pd, cairn-store]}]}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchExpressions: [{key: app, operator: In, values: [cairn-pd, cairn-store]}]}
    - from:
        - podSelector: {matchLabels: {cairn-access: client}}
        - namespaceSelector: {matchLabels: {cairn-access: allowed}}
          podSelector: {matchLabels: {cairn-access: client}}
      ports: [{port: 2379}, {port: 20160}]
    - from:
        - podSelector: {matchLabels: {cairn-access: monitoring}}
        - namespaceSelector: {matchLabels: {cairn-access: allowed}}
          podSelector: {matchLabels: {cairn-access: monitoring}}
      ports: [{port: 2379}, {port: 20180}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: cairn-pd}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: cairn-pd}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: cairn-store}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: cairn-store}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pd}
spec:
  serviceName: pd-member
  replicas: 3
  podManagementPolicy: Parallel # no pod is ready until a majority is running
  selector: {matchLabels: {app: cairn-pd}}
  template:
    metadata:
      labels: {app: cairn-pd}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "2379"}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cairn-pd}}}
      containers:
        - name: pd
          image: cairn:0.6.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: SCHEME, value: http}
          args:
            - pd
            - --set=security.allow-plaintext=true # only the NetworkPolicy protects the ports
            - --name=$(POD)
            - --data-dir=/data/pd
            - --client-urls=$(SCHEME)://0.0.0.0:2379
            - --advertise-client-urls=$(SCHEME)://$(POD).pd-member.$(NAMESPACE).svc:2379
            - --peer-urls=$(SCHEME)://0.0.0.0:2380
            - --advertise-peer-urls=$(SCHEME)://$(POD).pd-member.$(NAMESPACE).svc:2380
            - --initial-cluster=pd-0=$(SCHEME)://pd-0.pd-member.$(NAMESPACE).svc:2380,pd-1=$(SCHEME)://pd-1.pd-member.$(NAMESPACE).svc:2380,pd-2=$(SCHEME)://pd-2.pd-member.$(NAMESPACE).svc:2380
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          readinessProbe: {httpGet: {path: "/ready?level=full", port: client}, periodSeconds: 2}
          startupProbe: {httpGet: {path: /livez, port: client}, periodSeconds: 5, failureThreshold: 120}
          livenessProbe: {httpGet: {path: /livez, port: client}, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  serviceName: store
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: cairn-store}}
  template:
    metadata:
      labels: {app: cairn-store}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "20180"}
    spec:
      terminationGracePeriodSeconds: 120 # time to transfer leaders
      shareProcessNamespace: true # the watchdog could not kill the store as process 1
      securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cairn-store}}}
      containers:
        - name: store
          image: cairn:0.6.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: CAIRN_WATCHDOG, value: "on"}
          args:
            - store
            - --set=security.allow-plaintext=true # only the NetworkPolicy protects the ports
            - --data-dir=/data/store
            - --addr=0.0.0.0:20160
            - --advertise-addr=$(POD).store.$(NAMESPACE).svc:20160
            - --status-addr=0.0.0.0:20180
            - --advertise-status-addr=$(POD).store.$(NAMESPACE).svc:20180
            - --pd=pd-0.pd-member.$(NAMESPACE).svc:2379,pd-1.pd-member.$(NAMESPACE).svc:2379,pd-2.pd-member.$(NAMESPACE).svc:2379
          ports: [{name: client, containerPort: 20160}, {name: status, containerPort: 20180}]
          readinessProbe: {httpGet: {path: "/ready?level=full", port: status}, periodSeconds: 2}
          startupProbe: {httpGet: {path: /livez, port: status}, periodSeconds: 5, failureThreshold: 120}
          livenessProbe: {httpGet: {path: /livez, port: status}, timeoutSeconds: 5, failureThreshold: 6, terminationGracePeriodSeconds: 10}
          resources: {requests: {cpu: "2", memory: 8Gi}, limits: {memory: 8Gi}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 200Gi}}}
