{{- define "apogeemq.firstSet" }}{{ .Release.Name }}{{ end }}

{{/* The full name of the Service RELEASE-SUFFIX, from (list ROOT SUFFIX). With a pod's index, it is that node's name. */}}
{{- define "apogeemq.host" -}}
{{- $root := index . 0 -}}
{{ $root.Release.Name }}-{{ index . 1 }}.{{ $root.Release.Namespace }}.svc.{{ $root.Values.clusterDomain }}
{{- end }}

{{/* All names of such a Service, with commas. */}}
{{- define "apogeemq.aliases" -}}
{{- $release := (index . 0).Release -}}
{{- $name := printf "%s-%s" $release.Name (index . 1) -}}
{{ $name }},{{ $name }}.{{ $release.Namespace }},{{ $name }}.{{ $release.Namespace }}.svc,{{ include "apogeemq.host" . }}
{{- end }}

{{/* The first nodes with a port, from (list ROOT COUNT PORT). */}}
{{- define "apogeemq.addresses" -}}
{{- range $i := until (int (index . 1)) }}{{ if $i }};{{ end }}{{ include "apogeemq.host" (list (index $ 0) $i) }}:{{ index $ 2 }}{{ end }}
{{- end }}

{{/* The letter of a replica set, from its index. */}}
{{- define "apogeemq.letter" }}{{ printf "%c" (add 97 .) }}{{ end }}

{{/* The first of a pod's node ports, from (list EXTERNAL INDEX). */}}
{{- define "apogeemq.nodePort" }}{{ add (index . 0).firstNodePort (mul 300 (index . 1)) }}{{ end }}

{{- define "apogeemq.secret" }}{{ .Values.existingSecret | default (print .Release.Name "-secrets") }}{{ end }}
{{- define "apogeemq.tlsSecret" }}{{ .Values.tls.secret | default (print .Release.Name "-certificate") }}{{ end }}
{{- define "apogeemq.caSecret" }}{{ coalesce .Values.tls.caSecret .Values.tls.secret (print .Release.Name "-ca") }}{{ end }}

{{/* The Secrets of the users whose passwords the chart generates, by user, as YAML. A hash keeps Shop and shop apart. */}}
{{- define "apogeemq.userSecrets" -}}
{{- range $name, $user := .Values.users }}
{{- if not (or ($user).passwordEnv ($user).passwordFile) }}
{{- $plain := regexReplaceAll "[^a-z0-9]+" (lower $name) "-" | trimAll "-" }}
{{ quote $name }}: {{ $.Release.Name }}-user-{{ $plain }}{{ if ne $plain $name }}-{{ sha256sum $name | trunc 6 }}{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A context.conf with the first nodes, from (list ROOT COUNT). */}}
{{- define "apogeemq.context" -}}
namesrvAddr={{ include "apogeemq.addresses" (append . 9876) }}
controllerAddr={{ include "apogeemq.addresses" (list (index . 0) 3 9878) }}
clusterName={{ ((index . 0).Values.settings).brokerClusterName | default "DefaultCluster" }}
tlsClientTrustCertPath=tls/ca.pem
{{- end }}

{{- define "apogeemq.env" -}}
- {name: APOGEE_LOG_FORMAT, value: {{ quote .root.Values.logFormat }}}
- {name: CLUSTER_DOMAIN, value: {{ quote .root.Values.clusterDomain }}}
- {name: ROCKETMQ_ACCESS_KEY, value: admin}
- name: ROCKETMQ_SECRET_KEY
  valueFrom: {secretKeyRef: {name: {{ include "apogeemq.secret" .root | quote }}, key: admin-password}}
{{- range .values.extraEnv }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* A Job gets only the authority's certificate, which exists before an upgrade. A node has it in its folder. */}}
{{- define "apogeemq.volumes" -}}
{{- if ne .name "node" -}}
- name: tls
  secret: {secretName: {{ include "apogeemq.caSecret" .root | quote }}, items: [{key: ca.crt, path: ca.pem}]}
{{- end }}
{{- end }}

{{- define "apogeemq.mounts" -}}
{{- if ne .name "node" -}}
- {name: tls, mountPath: /etc/apogeemq-tls, readOnly: true}
{{- end }}
{{- end }}

{{/* From (list ROOT NAME). A checkout on Windows may have changed the ends of its lines. */}}
{{- define "apogeemq.script" }}{{ (index . 0).Files.Get (print "scripts/" (index . 1)) | replace "\r" "" }}{{ end }}

{{/* The claim of the first pod beyond replicas, if it exists. Its node may still belong to the cluster. */}}
{{- define "apogeemq.surplusClaim" -}}
{{ lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "state-%s-%d" .Release.Name (int .Values.replicas)) | dig "metadata" "name" "" }}
{{- end }}

{{/* The end of a refusal to change what the first install has fixed. It is empty while a pod is ready. */}}
{{- define "apogeemq.startOver" -}}
{{- if not (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "status" "readyReplicas" 0) }}
Only if this cluster has never run, delete its pods and ALL ITS DATA, and try again:
  kubectl delete statefulset,pvc -n {{ .Release.Namespace }} -l app.kubernetes.io/name=apogeemq,app.kubernetes.io/instance={{ .Release.Name }},app.kubernetes.io/component=node
{{- end }}
{{- end }}
