{{- include "quoin.check" . }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty .Values.tls.secret) }}
{{- /* After "helm upgrade --reuse-values", values that the previous chart did not have are missing. */}}
{{- $zones := .Values.zones | default dict }}
{{- $jwksVolume := include "quoin.jwksVolume" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "{{ include "quoin.name" . }}"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "quoin.name" . }}-nodes
  replicas: {{ int .Values.replicas }}
  # No node can become ready alone. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {{- include "quoin.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quoin.selector" . | nindent 8 }}
        {{- with include "quoin.podLabels" . }}{{ trim . | nindent 8 }}{{ end }}
      annotations:
        checksum/config: {{ include "quoin.config" . | sha256sum | quote }}
        {{- range $name, $value := .Values.podAnnotations }}
        {{ $name | quote }}: {{ $value | quote }}
        {{- end }}
    spec:
      {{- include "quoin.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.shutdownSeconds 30 }}
      affinity:
        podAntiAffinity:
          {{- $nodes := dict "matchLabels" (include "quoin.selector" . | fromYaml) }}
          {{- $term := dict "topologyKey" .Values.antiAffinity.topologyKey "labelSelector" $nodes }}
          {{- if .Values.antiAffinity.required }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $term }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ toJson $term }}
          {{- end }}
      {{- if $zones.enabled }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (dig "required" true $zones) }}
          # Otherwise an unreachable zone counts as empty, and pods in the others cannot be replaced.
          nodeTaintsPolicy: Honor
          labelSelector: {{ toJson $nodes }}
      {{- end }}
      containers:
        - name: quoin
          {{- include "quoin.container" . | nindent 10 }}
          {{- if .Values.maintenance }}
          command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
          {{- else }}
          args: [server, --config, /etc/quoin/quoin.conf]
          startupProbe:
            httpGet: {path: /livez, port: web, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: {{ div .Values.startupSeconds 5 }}
          # Not /readyz: a restart does not help a node that has lost its majority.
          livenessProbe:
            httpGet: {path: /livez, port: web, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: web, scheme: {{ $scheme }}}
            # Gives DNS caches time to learn a pod's new address before the next one stops.
            # Some releases of Kubernetes ignore minReadySeconds for parallel pods.
            initialDelaySeconds: 40
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          lifecycle:
            # The service keeps routing new connections to the pod briefly after termination begins.
            preStop:
              exec: {command: [sleep, "5"]}
          {{- end }}
          ports:
            - {name: main, containerPort: 7400}
            - {name: grpc, containerPort: 7401}
            - {name: web, containerPort: 7403}
            - {name: peer, containerPort: 7500}
          resources: {{ toJson .Values.resources }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- if $zones.byPod }}
            # A file for each pod, so that scaling does not change this template.
            - {name: QUOIN_NODE_ZONE_FILE, value: "/etc/quoin/zone-$(POD_NAME)"}
            {{- else if $zones.enabled }}
            # Kubernetes copies this label from the machine when it schedules the pod.
            - name: POD_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            {{- end }}
            # By default the JVM caches a replaced pod's address for 30 seconds.
            - name: KV_JAVA_OPTS
              value: {{ print "-Dsun.net.inetaddr.ttl=5 " .Values.javaOptions | quote }}
            {{- if .Values.tls.secret }}
            - {name: KV_CA, value: /secrets/tls/ca.crt}
            {{- else if .Values.tls.trustedNetwork }}
            # Not in the config map, which the pods of an earlier release also read during an upgrade.
            - {name: QUOIN_CLUSTER_PEER_TRUSTED_NETWORK, value: "true"}
            {{- end }}
            {{- if .Values.security.secret }}
            - {name: QUOIN_SECURITY_ADMINISTRATOR_PASSWORD_FILE, value: /secrets/users/admin}
            {{- end }}
            {{- with .Values.backup.s3 }}
            {{- if .secret }}
            - {name: AWS_ACCESS_KEY_ID_FILE, value: /secrets/s3/AWS_ACCESS_KEY_ID}
            - {name: AWS_SECRET_ACCESS_KEY_FILE, value: /secrets/s3/AWS_SECRET_ACCESS_KEY}
            {{- if .sessionToken }}
            - {name: AWS_SESSION_TOKEN_FILE, value: /secrets/s3/AWS_SESSION_TOKEN}
            {{- end }}
            {{- else if .sdk }}
            - {name: KV_S3_CREDENTIALS, value: sdk}
            {{- if not .instanceRole }}
            - {name: AWS_EC2_METADATA_DISABLED, value: "true"}
            {{- end }}
            {{- end }}
            {{- if or .secret .sdk }}
            - {name: AWS_REGION, value: {{ quote .region }}}
            - {name: AWS_ENDPOINT_URL_S3, value: {{ quote .endpoint }}}
            {{- end }}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          # Secrets are mounted without subPath, so that changes reach a running node.
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/quoin, readOnly: true}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /secrets/tls, readOnly: true}
            {{- end }}
            {{- if .Values.security.secret }}
            - {name: users, mountPath: /secrets/users, readOnly: true}
            {{- end }}
            {{- if .Values.backup.s3.secret }}
            - {name: s3, mountPath: /secrets/s3, readOnly: true}
            {{- end }}
            {{- if .Values.backup.claim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
            {{- if $jwksVolume }}
            - {name: jwks, mountPath: /secrets/jwks, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        # Native libraries are unpacked here.
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: {{ include "quoin.name" . | quote }}}
        {{- with .Values.tls.secret }}
        - name: tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- with .Values.security.secret }}
        - name: users
          secret:
            secretName: {{ quote . }}
            items: [{key: admin, path: admin}]
        {{- end }}
        {{- with .Values.backup.s3.secret }}
        - name: s3
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- with .Values.backup.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- with $jwksVolume }}
        - name: jwks
          {{- . | nindent 10 }}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "quoin.volumeSize" . | quote }}
