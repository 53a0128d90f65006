{{- if .Values.check.enabled }}
{{- $pod := dict "root" . "name" "check" "values" .Values.check }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-check
  labels: {{- include "apogeemq.labels" (list . "check") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Also ends a pod that can't start, as for a missing Secret.
  activeDeadlineSeconds: {{ add .Values.check.waitSeconds 600 }}
  template:
    metadata: {{- include "apogeemq.podMetadata" $pod | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "apogeemq.podSpec" $pod | nindent 6 }}
        - {name: state, emptyDir: {}}
      containers:
        - name: check
          # The new ConfigMap does not exist yet. Kubernetes reads $$ as $.
          command:
            - sh
            - -c
            - | {{- include "apogeemq.script" (list . "check.sh") | replace "$" "$$" | nindent 14 }}
          env:
            - {name: RELEASE, value: {{ quote .Release.Name }}}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: SURPLUS_CLAIM, value: {{ include "apogeemq.surplusClaim" . | quote }}}
            - {name: WAIT_SECONDS, value: {{ int .Values.check.waitSeconds | quote }}}
            - {name: ALL_PODS, value: {{ include "apogeemq.addresses" (list . .Values.replicas 9876) | quote }}}
            - {name: CONTEXT, value: {{ include "apogeemq.context" (list . 3) | quote }}}
            {{- include "apogeemq.env" $pod | nindent 12 }}
          {{- include "apogeemq.container" $pod | nindent 10 }}
{{- end }}
