{{/* The DNS domain of the pods. */}}
{{- define "quoin.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The bootstrap endpoint for clients. */}}
{{- define "quoin.endpoint" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:7400
{{- end }}

{{- define "quoin.labels" -}}
app.kubernetes.io/name: quoin
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the nodes, and not the pod of the users job. */}}
{{- define "quoin.selector" -}}
{{ include "quoin.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "quoin.pod" -}}
automountServiceAccountToken: false
# Service links would add QUOIN_... variables, which look like settings.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "quoin.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Renders a list as quoted shell arguments. Escapes $, because Kubernetes reads $$ in a command as $. */}}
{{- define "quoin.words" -}}
{{ range . }} '{{ . | replace "'" "'\\''" | replace "$" "$$" }}'{{ end }}
{{- end }}

{{/* Rejects values that would install but not work. */}}
{{- define "quoin.check" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,49}$" .Release.Name) }}
  {{- fail (printf "release name: %s (expected: up to 50 lowercase letters, digits and hyphens, beginning with a letter)" .Release.Name) }}
{{- end }}
{{- if lt (int .Values.replicas) (int .Values.founders) }}
  {{- fail (printf "replicas: %v (expected: at least the %v founders); for a smaller new cluster, lower founders too" .Values.replicas .Values.founders) }}
{{- end }}
{{- with .Values.security }}
  {{- if and (or .users .roles) (not .secret) }}
    {{- fail "security.secret is empty, but users or roles are defined; set it to the name of the secret with the passwords" }}
  {{- end }}
  {{- if or (hasKey .users "admin") (hasKey .roles "admin") }}
    {{- fail "security.users and security.roles must not define admin; the admin user and role always exist" }}
  {{- end }}
{{- end }}
{{- with .Values.backup }}
  {{- if hasPrefix "s3://" .to }}
    {{- if not .s3.secret }}
      {{- fail "backup.s3.secret is empty, but backup.to is an S3 URL; set it to the name of a secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY" }}
    {{- end }}
  {{- else if and .to (not (and .claim (hasPrefix "/backups/" (clean .to)))) }}
    {{- fail (printf "backup.to: %s (expected: s3://bucket/prefix, or a directory below /backups together with backup.claim, a volume that all nodes share)" .to) }}
  {{- end }}
{{- end }}
{{- end }}
