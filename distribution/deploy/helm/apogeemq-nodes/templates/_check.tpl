{{/* What the Jobs of check.yaml are made of. */}}

{{/* It changes when Kubernetes would restart the pods. */}}
{{- define "apogeemq.podsChecksum" -}}
{{- range regexSplit "(?m)^---\\s*$" (include (print .Template.BasePath "/nodes.yaml") .) -1 }}
{{- $object := fromYaml . }}
{{- if eq (toString $object.kind) "StatefulSet" }}{{ pick $object.spec "template" "updateStrategy" | toJson | sha256sum }}{{ end }}
{{- end }}
{{- end }}

{{/*
.Values.check as JSON, with the variables and files that the declarations and the settings may name. The first of a name or a path wins.
It leaves out what only a node's pod can have: its disks, and the options of its JVM.
*/}}
{{- define "apogeemq.checkValues" -}}
{{- $env := list }}
{{- $volumes := list }}
{{- $mounts := list }}
{{- $taken := dict }}
{{- range list "POD_INDEX" "APOGEE_NODE_NAME" "RELEASE" "NAMESPACE" "REPLICAS" }}{{ $_ := set $taken . true }}{{ end }}
{{- range $owner := list "check" "apply" "node" }}
{{- $isNode := eq $owner "node" }}
{{- $part := ternary $.Values (index $.Values $owner) $isNode | default dict }}
{{- range $part.extraEnv }}
{{- if not (or (hasKey $taken .name) (and (ne $owner "check") (regexMatch "JAVA_.*OPT" .name))) }}
{{- $_ := set $taken .name true }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- $names := ternary dict (dict "tmp" "tmp" "state" "state" "tls" "tls") $isNode }}
{{- range $part.extraVolumes }}
{{- if or (not $isNode) .secret .configMap .projected }}
{{- $_ := set $names .name (ternary .name (print $owner "-" (len $volumes)) (eq $owner "check")) }}
{{- $volumes = append $volumes (set (deepCopy .) "name" (get $names .name)) }}
{{- end }}
{{- end }}
{{- range $part.extraVolumeMounts }}
{{- if and (hasKey $names .name) (not (hasKey $taken .mountPath)) }}
{{- $_ := set $taken .mountPath true }}
{{- $mounts = append $mounts (set (deepCopy .) "name" (get $names .name)) }}
{{- end }}
{{- end }}
{{- end }}
{{- merge (dict "extraEnv" $env "extraVolumes" $volumes "extraVolumeMounts" $mounts) .Values.check | toJson }}
{{- end }}

{{/* A Job's spec, from (list ROOT CHANGE). A rollback runs the Job of long ago, so only that of an upgrade is told the pods' state. */}}
{{- define "apogeemq.checkSpec" -}}
{{- $change := index . 1 }}
{{- $isUpgrade := eq $change "upgrade" }}
{{- with index . 0 }}
{{- $pod := dict "root" . "name" "check" "values" (include "apogeemq.checkValues" . | fromJson) }}
{{- $set := ternary (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) dict $isUpgrade }}
{{- $readyPods := dig "status" "readyReplicas" 0 $set }}
{{- $rollout := "" }}
{{- if and $set (not $readyPods) (eq .Values.updateStrategy "RollingUpdate") }}
{{- $rollout = ternary "stalled" "unready" (lt (dig "status" "updatedReplicas" 0 $set | int) (dig "status" "replicas" 0 $set | int)) }}
{{- end -}}
backoffLimit: 0
# Also ends a pod that can't start, as for a missing Secret or image.
activeDeadlineSeconds: {{ add .Values.check.waitSeconds 600 }}
template:
  metadata: {{- include "apogeemq.podMetadata" $pod | nindent 4 }}
  spec:
    restartPolicy: Never
    {{- include "apogeemq.podSpec" $pod | nindent 4 }}
      - {name: state, emptyDir: {}}
      - name: settings
        projected:
          # Mode 0440.
          defaultMode: 288
          sources:
            - configMap: {name: {{ .Release.Name }}-check}
            - secret:
                name: {{ include "apogeemq.secret" . | quote }}
                items: [{key: secrets.conf, path: secrets.conf}, {key: password.key, path: password.key}]
    containers:
      - name: check
        command: [sh, /etc/apogeemq/check.sh]
        {{- with and $isUpgrade (.Values.apply).secret }}
        envFrom: [{secretRef: {name: {{ quote . }}, optional: true}}]
        {{- end }}
        env:
          - {name: CHANGE, value: {{ $change }}}
          - {name: RELEASE, value: {{ quote .Release.Name }}}
          - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
          - {name: REPLICAS, value: {{ quote .Values.replicas }}}
          - {name: ALL_PODS, value: {{ include "apogeemq.addresses" (list . .Values.replicas 9876) | quote }}}
          - {name: WAIT_SECONDS, value: {{ int .Values.check.waitSeconds | quote }}}
          - {name: SURPLUS_CLAIM, value: {{ include "apogeemq.surplusClaim" . | quote }}}
          - {name: START_OVER, value: {{ ternary (include "apogeemq.startOver" . | trim) "" $isUpgrade | quote }}}
          - {name: READY_PODS, value: {{ quote $readyPods }}}
          - {name: ROLLOUT, value: {{ quote $rollout }}}
          - {name: UPDATE_STRATEGY, value: {{ .Values.updateStrategy }}}
          - {name: PODS_CHECKSUM, value: {{ include "apogeemq.podsChecksum" . | quote }}}
          - name: DEPLOYED_PODS_CHECKSUM
            valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-deployed, key: pods-checksum, optional: true}}
          - name: DEPLOYED_SETTINGS
            valueFrom: {configMapKeyRef: {name: {{ quote .Release.Name }}, key: node.conf, optional: true}}
          # The settings are tried as those of the first node.
          - {name: POD_INDEX, value: "0"}
          - {name: APOGEE_NODE_NAME, value: {{ include "apogeemq.host" (list . 0) | quote }}}
          - {name: NODE_JAVA_OPT, value: {{ .Values.javaOptions | default "" | quote }}}
          {{- if $isUpgrade }}
          {{- range (include "apogeemq.declarations" . | fromJson).env }}
          - {{ toJson . }}
          {{- end }}
          {{- end }}
          {{- include "apogeemq.env" $pod | nindent 10 }}
        {{- include "apogeemq.container" $pod | nindent 8 }}
          - {name: settings, mountPath: /etc/apogeemq, readOnly: true}
{{- end }}
{{- end }}
