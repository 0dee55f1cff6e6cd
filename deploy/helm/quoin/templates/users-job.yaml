{{- if and (or .Values.security.users .Values.security.roles) (not .Values.maintenance) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: "{{ include "quoin.name" . }}-users"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  activeDeadlineSeconds: 900
  template:
    metadata:
      labels:
        {{- include "quoin.labels" . | nindent 8 }}
        app.kubernetes.io/component: users
        {{- with include "quoin.podLabels" . }}{{ trim . | nindent 8 }}{{ end }}
    spec:
      {{- include "quoin.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: users
          {{- include "quoin.container" . | nindent 10 }}
          command:
            - sh
            - -euc
            - |
              run_as() {
                caller=$1
                shift
                kv "$@" --endpoints {{ include "quoin.endpoint" . }} \
                  --user "$caller" --password-file "/secrets/users/$caller"
              }
              ensure_user() {
                name=$1
                shift
                if echo "$existing" | cut -f 1 | grep -qxF "$name"; then
                  run_as admin user roles "$name" "$@"
                  # Setting a password logs the user out, so do it only if logging in with it fails.
                  run_as "$name" keyspace list >/dev/null ||
                    { [ $? = 2 ] && run_as admin user password "$name" <"/secrets/users/$name"; }
                else
                  for role; do set -- "$@" --role "$role"; shift; done
                  run_as admin user create "$name" "$@" <"/secrets/users/$name"
                fi
              }
              # The cluster may still be starting.
              until existing=$(run_as admin user list); do sleep 5; done
              {{- range $name, $grants := .Values.security.roles }}
              run_as admin role create {{ $name }}{{ include "quoin.words" $grants }}
              {{- end }}
              {{- range $name, $roles := .Values.security.users }}
              ensure_user {{ $name }}{{ include "quoin.words" $roles }}
              {{- end }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          env:
            - {name: KV_JAVA_OPTS, value: "-XX:TieredStopAtLevel=1"}
            {{- if .Values.tls.secret }}
            - {name: KV_CA, value: /secrets/tls/ca.crt}
            {{- end }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: users, mountPath: /secrets/users, readOnly: true}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /secrets/tls, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: users
          secret: {secretName: {{ quote .Values.security.secret }}}
        {{- with .Values.tls.secret }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
{{- end }}
