{{/*
The parts of a pod. Both charts have this file, and each defines:
  apogeemq.firstSet                                the name of a StatefulSet that every release has
  apogeemq.env, apogeemq.volumes, apogeemq.mounts  what a pod needs to reach the cluster
*/}}

{{/* The labels of a component, from (list ROOT NAME). Selectors use them, so they can never change. */}}
{{- define "apogeemq.labels" -}}
{{ dict "app.kubernetes.io/name" "apogeemq" "app.kubernetes.io/instance" (index . 0).Release.Name "app.kubernetes.io/component" (index . 1) | toYaml }}
{{- end }}

{{/*
The next three templates give what all pods have. They take a dict:
  root         the chart's context
  name         of the component
  values       its part of .Values
  annotations  of the chart, if any; values.podAnnotations wins over them
*/}}
{{- define "apogeemq.podMetadata" -}}
labels:
  {{- range $key, $value := merge (include "apogeemq.labels" (list .root .name) | fromYaml) (.values.podLabels | default dict) }}
  {{ $key }}: {{ kindIs "float64" $value | ternary (toJson $value) $value | quote }}
  {{- end }}
annotations:
  {{- range $key, $value := mergeOverwrite (dict) (.annotations | default dict) (.values.podAnnotations | default dict) }}
  {{ $key }}: {{ kindIs "float64" $value | ternary (toJson $value) $value | quote }}
  {{- end }}
{{- end }}

{{/* Ends in the list of volumes, which the caller continues. */}}
{{- define "apogeemq.podSpec" -}}
{{- $all := .root.Values -}}
automountServiceAccountToken: false
# The variables of a Service named apogee-* would be read as settings.
enableServiceLinks: false
imagePullSecrets: {{ toJson $all.imagePullSecrets }}
nodeSelector: {{ toJson $all.nodeSelector }}
tolerations: {{ toJson $all.tolerations }}
securityContext: {{- include "apogeemq.securityContext" .root | nindent 2 }}
volumes:
  - {name: tmp, emptyDir: {}}
  {{- include "apogeemq.volumes" . | nindent 2 }}
  {{- range .values.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* Ends in the list of mounts, which the caller continues. */}}
{{- define "apogeemq.container" -}}
image: {{ required "name the image that you have built: --set image=NAME:TAG" .root.Values.image | quote }}
imagePullPolicy: {{ .root.Values.imagePullPolicy }}
resources: {{ toJson (.values.resources | default dict) }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: state, mountPath: /var/lib/apogeemq}
  # Native libraries are unpacked there.
  - {name: tmp, mountPath: /tmp}
  {{- include "apogeemq.mounts" . | nindent 2 }}
  {{- range .values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/*
OpenShift chooses the ids itself, and refuses a pod that names others.
A release that already runs there under ours has an exemption, and keeps them for its files.
*/}}
{{- define "apogeemq.securityContext" -}}
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- $hasIds := not (.Capabilities.APIVersions.Has "security.openshift.io/v1") -}}
{{- if not $hasIds -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "apogeemq.firstSet" .) -}}
{{- $hasIds = and (dig "status" "replicas" 0 $set) (eq (dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $set | int) 10001) -}}
{{- end -}}
{{- if $hasIds }}{{ $context = merge $context (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}{{ end -}}
{{- range $key, $value := .Values.podSecurityContext }}{{ $_ := set $context $key $value }}{{ end -}}
{{ toYaml $context }}
{{- end }}

{{/* Keeps the pods of a component apart. Takes a dict with root and name. */}}
{{- define "apogeemq.spreading" -}}
{{- $all := .root.Values -}}
{{- $labels := include "apogeemq.labels" (list .root .name) -}}
{{- $zones := hasKey $all "spreadOverZones" | ternary $all.spreadOverZones "preferred" -}}
{{- if not (has $zones (list "preferred" "required" "none")) }}{{ fail (printf "spreadOverZones is '%v': use preferred, required or none" $zones) }}{{ end -}}
{{- if $all.spreadOverNodes }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- $labels | nindent 12 }}
{{- end }}
{{- if ne $zones "none" }}
topologySpreadConstraints:
  - topologyKey: {{ $all.zoneFromNodeLabel | default "topology.kubernetes.io/zone" | quote }}
    maxSkew: 1
    {{- if eq $zones "required" }}
    minDomains: 3
    {{- end }}
    whenUnsatisfiable: {{ eq $zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector:
      matchLabels: {{- $labels | nindent 8 }}
{{- end }}
{{- end }}

{{/* Takes the seconds after its start in which a server is not ready. */}}
{{- define "apogeemq.probes" -}}
# /healthz answers during a long recovery too, so only the JVM's start needs patience.
livenessProbe:
  httpGet: {path: /healthz, port: http}
  initialDelaySeconds: 10
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
# A rollout waits for this only: with Parallel, Kubernetes may ignore minReadySeconds.
readinessProbe:
  httpGet: {path: /readyz, port: http}
  initialDelaySeconds: {{ . }}
  periodSeconds: 5
  successThreshold: 3
  timeoutSeconds: 5
{{- end }}

{{/* Takes the value storage. */}}
{{- define "apogeemq.claim" -}}
- metadata:
    name: state
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .className }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests: {storage: {{ quote .size }}}
{{- end }}
