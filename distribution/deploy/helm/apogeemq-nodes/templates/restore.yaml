{{- /* Fills the first pod's claim from the backups, before any pod exists. The others copy from that pod. */}}
{{- if (.Values.restore).enabled }}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}
{{- $backup := include "apogeemq.backup" . | fromYaml }}
{{- $first := printf "state-%s-0" $name }}

{{- if or .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" $namespace $name) }}
{{- fail "only an install restores: uninstall the release first. If the restore is done, add --set restore.enabled=false" }}
{{- end }}
{{- if not (lookup "v1" "PersistentVolumeClaim" $namespace $backup.claim) }}
{{- fail (printf "there is no claim %s to restore from: name yours in backup.existingClaim. 'helm template' sees it only with --dry-run=server" $backup.claim) }}
{{- end }}
{{- if not (lookup "v1" "Secret" $namespace (include "apogeemq.secret" .)) }}
{{- fail (printf "the backups need the keys of the Secret %s: create it from your copy" (include "apogeemq.secret" .)) }}
{{- end }}

{{- /* The Job can't look into the other claims, which may be in other zones. */}}
{{- $claims := list }}
{{- range until 26 }}
{{- with lookup "v1" "PersistentVolumeClaim" $namespace (printf "state-%s-%d" $name .) }}{{ $claims = append $claims .metadata.name }}{{ end }}
{{- end }}
{{- /* With those, it only verifies the backups, and says which claims to delete. */}}
{{- $hasOthers := without $claims $first }}

{{- if not $claims }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $first }}
  labels: {{- include "apogeemq.labels" (list . "node") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "1"
    # The default would delete a claim that exists.
    helm.sh/hook-delete-policy: hook-failed
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
spec: {{ (include "apogeemq.claim" .Values.storage | fromYamlArray | first).spec | toJson }}
{{- end }}

{{- /* With a node's resources, the claim is made where a node fits. The settings may need its variables and volumes. */}}
{{- $values := merge (pick .Values "resources" "extraEnv" "extraVolumes" "extraVolumeMounts") (pick $backup "podLabels" "podAnnotations") }}
{{- $pod := dict "root" . "name" "restore" "values" $values }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  labels: {{- include "apogeemq.labels" (list . "restore") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "2"
    # While its pod exists, nobody could delete the claim.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  template:
    metadata: {{- include "apogeemq.podMetadata" $pod | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "apogeemq.podSpec" $pod | nindent 6 }}
        {{- if $hasOthers }}
        - {name: state, emptyDir: {}}
        {{- else }}
        - {name: state, persistentVolumeClaim: {claimName: {{ $first }}}}
        {{- end }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote $backup.claim }}}}
        - name: settings
          secret:
            secretName: {{ include "apogeemq.secret" . | quote }}
            # Mode 0440.
            defaultMode: 288
            items: [{key: secrets.conf, path: secrets.conf}, {key: password.key, path: password.key}]
      containers:
        - name: restore
          # The ConfigMap does not exist yet. Kubernetes reads $$ as $.
          command:
            - sh
            - -c
            - | {{- include "apogeemq.script" (list . "restore.sh") | replace "$" "$$" | nindent 14 }}
          env:
            - {name: RELEASE, value: {{ quote $name }}}
            - {name: NAMESPACE, value: {{ quote $namespace }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: OLD_CLAIMS, value: {{ ternary (join " pvc/" $claims) "" (not (empty $hasOthers)) | quote }}}
            - {name: UNTIL, value: {{ .Values.restore.until | default "" | quote }}}
            - {name: DROP_UNCONSUMED, value: {{ ternary "true" "" (not (empty .Values.restore.dropUnconsumed)) | quote }}}
            - {name: NODE_CONF, value: {{ include "apogeemq.nodeConf" . | replace "$" "$$" | quote }}}
            {{- include "apogeemq.env" $pod | nindent 12 }}
          {{- include "apogeemq.container" $pod | nindent 10 }}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: settings, mountPath: /etc/apogeemq, readOnly: true}
{{- end }}
