{{- $values := .Values.console | default dict }}
{{- if $values.enabled }}
{{- $pod := dict "root" . "name" "console" "values" $values }}
{{- $name := printf "%s-console" .Release.Name }}
{{- $labels := include "apogeemq.labels" (list . "console") }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := concat (list $name $service (print $service ".svc") (print $service ".svc.cluster.local")) ($values.hosts | default list) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{ toJson ($values.serviceAnnotations | default dict) }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - {name: console, port: 8280}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  # Sessions live in its memory.
  replicas: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata: {{- include "apogeemq.podMetadata" $pod | nindent 6 }}
    spec:
      {{- include "apogeemq.podSpec" $pod | nindent 6 }}
        - {name: state, emptyDir: {}}
      containers:
        - name: console
          command: [mqconsole, --bind=0.0.0.0, --port=8280, {{ print "--hosts=" (join "," $hosts) | quote }}{{ if $values.readOnly }}, --readOnly{{ end }}]
          env: {{- include "apogeemq.env" $pod | nindent 12 }}
          ports:
            - {name: console, containerPort: 8280}
          # It must be reachable while the cluster is not.
          readinessProbe:
            tcpSocket: {port: console}
          {{- include "apogeemq.container" $pod | nindent 10 }}
{{- end }}
