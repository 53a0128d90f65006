{{- $values := .Values.apply | default dict }}
{{- with $values.file }}
{{- if not (and (kindIs "string" .) (regexMatch "[:#]" .)) }}{{ fail "apply.file takes the text of the file: use --set-file apply.file=FILE" }}{{ end }}
{{- $pod := dict "root" $ "name" "apply" "values" $values }}
{{- $name := printf "%s-apply" $.Release.Name }}
{{- $labels := include "apogeemq.labels" (list $ "apply") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
data:
  apply.yaml: {{ toJson . }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    # Helm waits for the Job and fails with it. The Job stays until the next one, for its log.
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # The same upgrade may restart a master.
  backoffLimit: 2
  template:
    metadata: {{- include "apogeemq.podMetadata" $pod | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "apogeemq.podSpec" $pod | nindent 6 }}
        - {name: state, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
      containers:
        - name: apply
          command: [mqadmin, apply, -f, /etc/apogeemq/apply.yaml, --wait, "240", --brokers, {{ join "," $.Values.broker.names | quote }}]
          envFrom:
            {{- range compact (list ($.Values.secrets | default dict).env $values.secret) }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
          env: {{- include "apogeemq.env" $pod | nindent 12 }}
          {{- include "apogeemq.container" $pod | nindent 10 }}
            - {name: settings, mountPath: /etc/apogeemq, readOnly: true}
{{- end }}
