{{/*
The name of the objects and the prefix of the nodes' names. It must never change for an installed
release. A subchart shares the release with its parent, so it appends its name or alias.
*/}}
{{- define "quoin.name" -}}
{{- if .Values.fullnameOverride -}}
{{ .Values.fullnameOverride }}
{{- else if .Chart.IsRoot -}}
{{ .Release.Name }}
{{- else -}}
{{ .Release.Name }}-{{ .Chart.Name | lower | replace "_" "-" }}
{{- end }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "quoin.domain" -}}
{{ include "quoin.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The bootstrap endpoint for clients. */}}
{{- define "quoin.endpoint" -}}
{{ include "quoin.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:7400
{{- end }}

{{/* The instance is not the release, so that two subcharts do not select each other's pods. */}}
{{- define "quoin.labels" -}}
app.kubernetes.io/name: quoin
app.kubernetes.io/instance: {{ include "quoin.name" . | quote }}
{{- end }}

{{/* Selects the nodes, and not the pod of the users job. */}}
{{- define "quoin.selector" -}}
{{ include "quoin.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "quoin.podLabels" -}}
{{- range $name, $value := .Values.podLabels }}
{{ $name | quote }}: {{ $value | quote }}
{{- end }}
{{- end }}

{{- define "quoin.pod" -}}
{{- with .Values.serviceAccountName -}}
serviceAccountName: {{ quote . }}
{{ end -}}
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

{{/* The source of the volume for tokens, or nothing if they need none. */}}
{{- define "quoin.jwksVolume" -}}
{{- with dig "tokens" "jwks" dict .Values.security }}
{{- if .kubernetes -}}
projected:
  sources:
    - serviceAccountToken: {path: token, expirationSeconds: 3600}
    - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
{{- else if .configMap -}}
configMap: {name: {{ quote .configMap }}}
{{- else if .secret -}}
secret: {secretName: {{ quote .secret }}}
{{- end }}
{{- end }}
{{- end }}

{{/* Renders a list as quoted shell arguments. Escapes $, because Kubernetes reads $$ in a command as $. */}}
{{- define "quoin.words" -}}
{{ range . }} '{{ . | replace "'" "'\\''" | replace "$" "$$" }}'{{ end }}
{{- end }}

{{/* Rejects values that would install but not work. */}}
{{- define "quoin.check" -}}
{{- $name := include "quoin.name" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,48}[a-z0-9])?$" $name) }}
  {{- fail (printf "name: %s (expected: up to 50 lowercase letters, digits and hyphens, beginning with a letter); change the release name or set fullnameOverride" $name) }}
{{- end }}
{{- if not (or .Chart.IsRoot .Values.fullnameOverride) }}
  {{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
  {{- if eq (dig "metadata" "labels" "app.kubernetes.io/name" "" $existing) "quoin" }}
    {{- fail (printf "this release has Quoin nodes named %s-N, but the subchart %s would start empty ones named %s-N; set %s.fullnameOverride to %s to keep the nodes, or to %s for a new cluster" .Release.Name .Chart.Name $name .Chart.Name .Release.Name $name) }}
  {{- end }}
{{- end }}
{{- range list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "topology.kubernetes.io/zone" }}
  {{- if hasKey ($.Values.podLabels | default dict) . }}
    {{- fail (printf "podLabels must not contain %s, which the chart or Kubernetes sets" .) }}
  {{- end }}
{{- end }}
{{- range .Values.extraVolumes }}
  {{- if has .name (list "data" "tmp" "config" "tls" "users" "s3" "backups" "jwks") }}
    {{- fail (printf "extraVolumes: the chart uses the name %s; choose another" .name) }}
  {{- end }}
{{- end }}
{{- with .Values.zones }}
  {{- if and .byPod (not .enabled) }}
    {{- fail "zones.byPod is set, but zones.enabled is false; set it to true" }}
  {{- end }}
  {{- if and .byPod (lt (len .byPod) (int $.Values.replicas)) }}
    {{- fail (printf "zones.byPod has %d entries (expected: one for each of the %v replicas)" (len .byPod) $.Values.replicas) }}
  {{- end }}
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
  {{- $secret := .secret }}
  {{- with .tokens }}
    {{- $jwks := .jwks | default dict }}
    {{- $sources := compact (list $jwks.kubernetes $jwks.url $jwks.configMap $jwks.secret) }}
    {{- if or (gt (len $sources) 1) (and (or .issuer .subjects) (not $sources)) }}
      {{- fail "security.tokens.jwks needs exactly one of kubernetes, url, configMap and secret" }}
    {{- end }}
    {{- if and (or $jwks.ca $jwks.bearerFile) (not $jwks.url) }}
      {{- fail "security.tokens.jwks.ca and bearerFile apply only to a URL; set security.tokens.jwks.url" }}
    {{- end }}
    {{- if and $sources (not $secret) }}
      {{- fail "security.secret is empty, but security.tokens is set; authentication needs a secret with the password of admin" }}
    {{- end }}
    {{- if and $sources (not .issuer) }}
      {{- fail "security.tokens.issuer is empty; set it to the iss claim of the tokens. For service accounts, see: kubectl get --raw /.well-known/openid-configuration" }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if dig "enabled" true .Values.security }}
  {{- if not .Values.security.secret }}
    {{- fail "security.secret is empty; set it to the name of a secret with the password of admin, or set security.enabled=false to let any pod read and change all data" }}
  {{- end }}
{{- else if .Values.security.secret }}
  {{- fail "security.secret is set, but security.enabled is false; set it to true" }}
{{- end }}
{{- if not (or .Values.tls.secret .Values.tls.trustedNetwork) }}
  {{- fail "tls.secret is empty; set it to the name of a secret with the nodes' certificate, or set tls.trustedNetwork=true if only the nodes can reach their peer port, as in a service mesh" }}
{{- end }}
{{- with .Values.backup }}
  {{- if and .s3.secret .s3.sdk }}
    {{- fail "backup.s3.secret and backup.s3.sdk are both set; set only one of them" }}
  {{- end }}
  {{- if hasPrefix "s3://" .to }}
    {{- if not (or .s3.secret .s3.sdk) }}
      {{- fail "backup.s3.secret is empty, but backup.to is an S3 URL; set it to the name of a secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set backup.s3.sdk to use the role of the service account" }}
    {{- end }}
  {{- else if and .to (not (and .claim (hasPrefix "/backups/" (clean .to)))) }}
    {{- fail (printf "backup.to: %s (expected: s3://bucket/prefix, or a directory below /backups together with backup.claim, a volume that all nodes share)" .to) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The API server refuses a new size in a StatefulSet, so an existing one keeps its own. */}}
{{- define "quoin.volumeSize" -}}
{{- $name := include "quoin.name" . }}
{{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $claim := dig "spec" "volumeClaimTemplates" list $existing | first | default dict }}
{{- dig "spec" "resources" "requests" "storage" .Values.storage.size $claim }}
{{- end }}
