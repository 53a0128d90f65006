{{- define "apogeemq.nodeConf" -}}
# Always the first three, so that scaling restarts nobody.
nodes={{ range $i := until 3 }}{{ if $i }},{{ end }}{{ include "apogeemq.host" (list $ $i) }}{{ end }}
# A StatefulSet runs only one pod of a name, so none is a replaced machine.
nodeGeneration=2147483647
bindAddress=0.0.0.0
tlsServerMode={{ .Values.tls.mode }}
consoleHosts={{ include "apogeemq.aliases" (list . "console") }}{{ range .Values.sharedNames }},{{ . }}{{ end }}
{{- if .Values.external.type }}
externalListenPort=9877
{{- end }}
{{- include "apogeemq.properties" .Values.settings }}
{{- end }}

{{- $name := quote .Release.Name }}
{{- $labels := include "apogeemq.labels" (list . "node") }}
{{- $settings := include "apogeemq.nodeConf" . }}
{{- $annotations := dict "checksum/settings" (sha256sum $settings) "prometheus.io/scrape" "true" "prometheus.io/port" "5557" }}
{{- if eq .Values.tls.mode "enforcing" }}{{ $_ := set $annotations "prometheus.io/scheme" "https" }}{{ end }}
{{- $pod := dict "root" . "name" "node" "values" .Values "annotations" $annotations }}
{{- include "apogeemq.account" (list . "node") }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
data:
  node.conf: | {{- $settings | nindent 4 }}
  context.conf: | {{- include "apogeemq.context" (list . .Values.replicas) | nindent 4 }}
  {{- range list "start.sh" "pre-stop.sh" }}
  {{ . }}: | {{- include "apogeemq.script" (list $ .) | nindent 4 }}
  {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  # An upgrade must not change these.
  annotations:
    apogeemq/cluster-domain: {{ quote .Values.clusterDomain }}
    apogeemq/storage: {{ toJson .Values.storage | quote }}
spec:
  # No such Service exists, since each pod has its own.
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # A new cluster needs three nodes before the first is ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata: {{- include "apogeemq.podMetadata" $pod | nindent 6 }}
    spec:
      # Always named, because Kubernetes would keep an account that an upgrade leaves out.
      serviceAccountName: {{ include "apogeemq.accountName" (list . "node") | default "default" | quote }}
      # 300 for preStop, and the rest for the node's own stop.
      terminationGracePeriodSeconds: 420
      {{- include "apogeemq.spreading" $pod | nindent 6 }}
      {{- include "apogeemq.podSpec" $pod | nindent 6 }}
        - name: settings
          projected:
            # Mode 0440.
            defaultMode: 288
            sources:
              - configMap: {name: {{ $name }}}
              - secret:
                  name: {{ include "apogeemq.secret" . | quote }}
                  items: [{key: secrets.conf, path: secrets.conf}, {key: password.key, path: password.key}]
              - secret:
                  name: {{ include "apogeemq.tlsSecret" . | quote }}
                  items: [{key: tls.crt, path: tls/node.pem}, {key: tls.key, path: tls/node.key}]
              - secret:
                  name: {{ include "apogeemq.caSecret" . | quote }}
                  items: [{key: ca.crt, path: tls/ca.pem}]
      {{- if .Values.zoneFromNodeLabel }}{{ include "apogeemq.zoneReader" $pod | indent 6 }}{{ end }}
      containers:
        - name: node
          command: [sh, /etc/apogeemq/start.sh]
          lifecycle:
            preStop:
              exec:
                command: [timeout, "300", sh, /etc/apogeemq/pre-stop.sh]
          env:
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - {name: APOGEE_NODE_NAME, value: {{ include "apogeemq.host" (list . "$(POD_INDEX)") | quote }}}
            {{- if not (or .Values.zoneFromNodeLabel (eq (toString .Values.spreadOverZones) "none")) }}
            # Kubernetes copies this label from the pod's machine. Before 1.35, the value is empty.
            - name: APOGEE_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            - {name: APOGEE_CONTEXT, value: /tmp/admin}
            - {name: NODE_JAVA_OPT, value: {{ .Values.javaOptions | default "" | quote }}}
            {{- with include "apogeemq.external" . | fromYaml }}
            {{- if eq .type "NodePort" }}
            - name: HOST_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            - {name: EXTERNAL_HOST, value: {{ .host | default "$(HOST_IP)" | quote }}}
            - {name: EXTERNAL_FIRST_PORT, value: {{ add .firstNodePort 11 | quote }}}
            - {name: EXTERNAL_PORTS_PER_POD, value: "300"}
            {{- else }}
            - {name: EXTERNAL_HOST, value: "{{ $.Release.Name }}-$(POD_INDEX).{{ .domain }}"}
            - {name: EXTERNAL_FIRST_PORT, value: "10911"}
            - {name: EXTERNAL_PORTS_PER_POD, value: "0"}
            {{- end }}
            {{- end }}
            {{- include "apogeemq.env" $pod | nindent 12 }}
          ports:
            - {name: namesrv, containerPort: 9876}
            - {name: grpc, containerPort: 8081}
            - {name: console, containerPort: 8280}
            - {name: http, containerPort: 5557}
          # A new pod may wait for a day while another joins.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 17280
          {{- /* By then, every consumer has fetched a route and sent a heartbeat. */}}
          {{- include "apogeemq.probes" 55 | nindent 10 }}
          {{- include "apogeemq.container" $pod | nindent 10 }}
            - {name: settings, mountPath: /etc/apogeemq, readOnly: true}
  volumeClaimTemplates: {{- include "apogeemq.claim" .Values.storage | nindent 4 }}
