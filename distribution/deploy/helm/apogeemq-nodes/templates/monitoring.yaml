{{- /* Limits a query to one release, from (list JOB QUERY), since all have the same names of clusters and brokers. */}}
{{- define "apogeemq.ofJob" -}}
{{- $metric := `\b(apogee_\w+|rocketmq_\w+|election_total|role|up)\b` -}}
{{ regexReplaceAll $metric (index . 1) (printf "${1}{job=%q}" (index . 0)) | replace "}{" ", " }}
{{- end }}

{{- define "apogeemq.releaseAlerts" -}}
name: apogeemq-kubernetes
rules:
  - alert: ApogeePodsMissing
    # A pod without an address is no target, so ApogeeServerDown misses it.
    expr: count(up) < {{ .Values.replicas }} or absent(up == 1)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Prometheus does not reach all {{ .Values.replicas }} pods of {{ .Release.Name }}
      description: See kubectl get pods -n {{ .Release.Namespace }}, and the errors on Prometheus' page of targets.
{{- end }}

{{- if (.Values.monitoring).enabled }}
{{- $own := include "apogeemq.labels" (list . "node") | fromYaml }}
{{- $labels := merge dict $own (.Values.monitoring.labels | default dict) }}
{{- $job := print .Release.Namespace "/" .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{ toJson $own }}
  podMetricsEndpoints:
    - port: http
      scheme: https
      interval: 10s
      tlsConfig:
        # All pods share one certificate, which can't name their addresses.
        serverName: {{ include "apogeemq.host" (list . 0) }}
        ca:
          secret: {name: {{ include "apogeemq.caSecret" . | quote }}, key: ca.crt}
      relabelings:
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}

{{- $groups := append (.Files.Get "monitoring/alerts.yml" | fromYaml).groups (include "apogeemq.releaseAlerts" . | fromYaml) }}
{{- range $groups }}
{{- range .rules }}{{ $_ := set . "expr" (include "apogeemq.ofJob" (list $job .expr)) }}{{ end }}
{{- end }}
{{- if (.Values.backup).enabled }}{{ $groups = append $groups (include "apogeemq.backupAlerts" . | fromYaml) }}{{ end }}
{{- range $groups }}
{{- range .rules }}{{ $_ := merge .labels (dict "job" $job "namespace" $.Release.Namespace) }}{{ end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ toJson $labels }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}

{{- /* Grafana needs each name once. */}}
{{- $uid := print "apogeemq-" (sha256sum $job | trunc 8) }}
{{- $dashboard := .Files.Get "monitoring/grafana-dashboard.json" | fromJson }}
{{- $_ := mergeOverwrite $dashboard (dict "uid" $uid "title" (print "ApogeeMQ " $job)) }}
{{- range $dashboard.panels }}
{{- range .targets }}{{ $_ := set . "expr" (include "apogeemq.ofJob" (list $job .expr)) }}{{ end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboard
  labels: {{ merge dict $labels (dict "grafana_dashboard" "1") | toJson }}
data:
  {{ $uid }}.json: {{ toRawJson $dashboard | quote }}
{{- end }}
