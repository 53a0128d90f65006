{{- if .Values.check.enabled }}
{{- $labels := include "apogeemq.labels" (list . "check") }}
{{- $files := (include "apogeemq.declarations" . | fromJson).files }}
{{- with (.Values.apply).file }}{{ $_ := set $files "apply.yaml" . }}{{ end }}
{{- $_ := set $files "node.conf" (include "apogeemq.nodeConf" . | replace "\r" "" | println) }}
{{- $_ := set $files "context.conf" (include "apogeemq.context" (list . 3) | replace "\r" "" | println) }}
{{- range list "check.sh" "check-values.sh" "check-cluster.sh" }}{{ $_ := set $files . (include "apogeemq.script" (list $ .)) }}{{ end }}
# Tells the next check whether its change restarts the pods.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-deployed
  labels: {{- $labels | nindent 4 }}
data:
  pods-checksum: {{ include "apogeemq.podsChecksum" . | quote }}
---
# The other ConfigMaps get the new values only after the check.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-check
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data: {{- toYaml $files | nindent 2 }}

{{- $jobs := dict "upgrade" "check" }}
{{- if include "apogeemq.seesCluster" . }}{{ $_ := set $jobs "rollback" "check-back" }}{{ end }}
{{- range $change, $name := $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "apogeemq.jobName" (list $ $name) }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: pre-{{ $change }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- include "apogeemq.jobExpiry" $ | nindent 2 }}
  {{- include "apogeemq.checkSpec" (list $ $change) | nindent 2 }}
{{- end }}
{{- end }}
