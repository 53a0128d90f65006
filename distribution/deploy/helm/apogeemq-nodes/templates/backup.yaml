{{- /* .Values.backup as YAML. It repeats the defaults, which an upgrade with --reuse-values lacks. */}}
{{- define "apogeemq.backup" -}}
{{- $given := .Values.backup | default dict -}}
{{- $defaults := dict "schedule" "0 * * * *" "keep" 24 "maxAgeHours" 3 "size" .Values.storage.size "className" .Values.storage.className -}}
{{- $backup := merge (deepCopy $given) $defaults -}}
{{- $_ := set $backup "resources" ($given.resources | default .Values.check.resources) -}}
{{- $_ := set $backup "claim" ($given.existingClaim | default (print .Release.Name "-backups")) -}}
{{- /* A CronJob's name has at most 52 characters. */ -}}
{{ set $backup "cronJob" (print (trunc 45 .Release.Name) "-backup") | toYaml }}
{{- end }}

{{- define "apogeemq.backupAlerts" -}}
{{- $backup := include "apogeemq.backup" . | fromYaml -}}
{{- $of := printf "{namespace=%q, cronjob=%q}" .Release.Namespace $backup.cronJob -}}
name: apogeemq-backups
rules:
  - alert: ApogeeBackupTooOld
    # With absent, it also fires if the CronJob or kube-state-metrics is missing.
    expr: >-
      absent(time() - (kube_cronjob_status_last_successful_time{{ $of }} or kube_cronjob_created{{ $of }})
      < {{ mul $backup.maxAgeHours 3600 }})
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: No backup of {{ .Release.Name }} is known to have succeeded in the last {{ $backup.maxAgeHours }} hours
      description: Read the log of the last Job of {{ $backup.cronJob }}. If it has succeeded, check that Prometheus scrapes kube-state-metrics.
{{- end }}

{{- $backup := include "apogeemq.backup" . | fromYaml }}
{{- if $backup.enabled }}
{{- $labels := include "apogeemq.labels" (list . "backup") }}
{{- $pod := dict "root" . "name" "backup" "values" $backup }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $backup.cronJob }}
  labels: {{- $labels | nindent 4 }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A master may change during a run.
      backoffLimit: 2
      # A pod that can't start would block all later runs. The next run continues an interrupted one.
      activeDeadlineSeconds: {{ mul $backup.maxAgeHours 3600 }}
      template:
        metadata: {{- include "apogeemq.podMetadata" $pod | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- include "apogeemq.podSpec" $pod | nindent 10 }}
            - {name: state, emptyDir: {}}
            - {name: backups, persistentVolumeClaim: {claimName: {{ quote $backup.claim }}}}
          containers:
            - name: backup
              {{- $cluster := (.Values.settings).brokerClusterName | default "DefaultCluster" }}
              {{- $command := list "mqadmin" "backup" "-c" $cluster "-d" "/backups" "--keep" (int $backup.keep) "--makeRoom" }}
              command: {{ concat $command ($backup.options | default list) | toStrings | toJson }}
              env:
                # All pods, because the first three may share a zone that is down.
                - {name: NAMESRV_ADDR, value: {{ include "apogeemq.addresses" (list . .Values.replicas 9876) | quote }}}
                - {name: APOGEE_TLS_ENABLE, value: "true"}
                - {name: APOGEE_TLS_CLIENT_TRUST_CERT_PATH, value: /etc/apogeemq-tls/ca.pem}
                {{- include "apogeemq.env" $pod | nindent 16 }}
              {{- include "apogeemq.container" $pod | nindent 14 }}
                - {name: backups, mountPath: /backups}

{{- if not $backup.existingClaim }}
{{- $class := $backup.className | default "" }}
{{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace $backup.claim }}
{{- $asked := dig "metadata" "annotations" "apogeemq/class" $class . }}
{{- if and (eq .status.phase "Pending") (ne $asked $class) }}
{{- fail (printf "the claim %s asks for another class, and has no volume yet. First run: kubectl delete pvc -n %s %s" $backup.claim $.Release.Namespace $backup.claim) }}
{{- else if and $.Values.backup.className (ne $class (toString .spec.storageClassName)) }}
{{- fail (printf "the claim %s can't change its class: remove backup.className, or name a new claim in backup.existingClaim" $backup.claim) }}
{{- end }}
{{- $present := .spec.resources.requests.storage }}
{{- if and $.Values.backup.size (not (has $backup.size (list $present (dig "metadata" "annotations" "apogeemq/size" "" .)))) }}
{{- fail (printf "the chart never changes the claim %s: set backup.size=%s, or first enlarge it with 'kubectl edit pvc -n %s %s'" $backup.claim $present $.Release.Namespace $backup.claim) }}
{{- end }}
{{- else }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $backup.claim }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    apogeemq/class: {{ quote $class }}
    apogeemq/size: {{ quote $backup.size }}
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    {{- /* Tools that don't see the cluster delete their hooks, so they get none. */}}
    {{- if include "apogeemq.seesCluster" . }}
    # Otherwise --wait would wait for the first backup, which binds the claim.
    helm.sh/hook: pre-install,pre-upgrade
    # The default would delete a claim that exists.
    helm.sh/hook-delete-policy: hook-failed
    {{- end }}
spec: {{ (include "apogeemq.claim" $backup | fromYamlArray | first).spec | toJson }}
{{- end }}
{{- end }}
{{- end }}
