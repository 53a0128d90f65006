{{- /* What zoneFromNodeLabel adds. This template continues the pod's volumes. */}}
{{- define "apogeemq.zoneReader" }}
  - name: zone-account
    projected:
      sources:
        - serviceAccountToken: {path: token, expirationSeconds: 600}
        - configMap: {name: kube-root-ca.crt}
initContainers:
  - name: zone
    command: [java, -Xmx64m, -cp, /opt/apogeemq/lib/*, io.apogeemq.server.MachineLabelMain,
      $(MACHINE), {{ quote .values.zoneFromNodeLabel }}, /etc/apogeemq-account, /tmp/zone]
    env:
      - name: MACHINE
        valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
    {{- include "apogeemq.container" . | nindent 4 }}
      - {name: zone-account, mountPath: /etc/apogeemq-account, readOnly: true}
{{- end }}

{{- with $key := .Values.zoneFromNodeLabel }}
{{- $machines := (lookup "v1" "Node" "" "").items }}
{{- $isKnown := not $machines }}
{{- range $machines }}{{ if dig "metadata" "labels" $key "" . }}{{ $isKnown = true }}{{ end }}{{ end }}
{{- if not $isKnown }}{{ fail (printf "no machine has the label '%s': correct zoneFromNodeLabel, or label the machines first" $key) }}{{ end }}

{{- $name := printf "apogeemq:%s:%s" $.Release.Namespace $.Release.Name }}
{{- $labels := include "apogeemq.labels" (list $ "node") }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "apogeemq.accountName" (list $ "node") | quote }}
    namespace: {{ quote $.Release.Namespace }}
{{- end }}
