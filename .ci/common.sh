# Shared by the scripts in this directory.
cd "$(dirname "${BASH_SOURCE[0]}")/.."
root=$PWD

# Huge pages save the many JVMs page faults. A JVM on a kernel without them prints a warning.
flags=
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
  flags=-XX:+UseTransparentHugePages
fi
export MAVEN_OPTS="$flags ${MAVEN_OPTS:-}"

if ! hash java mvn 2>/dev/null; then
  echo "java or mvn is not on the PATH. Install JDK 25 and Maven 3.10, or later versions." >&2
  exit 1
fi

# Shortens absolute paths so that logs of two machines can be compared.
shorten() {
  local line repository='~/.m2'
  while IFS= read -r line || [ -n "$line" ]; do
    line=${line//"$root"/.}
    printf '%s\n' "${line//"${HOME:-}/.m2"/"$repository"}"
  done
}

# maven ARGUMENT...: runs Maven, without the test reports of earlier runs.
maven() {
  find . -type d -path '*/target/*-reports' -prune -exec rm -r {} +
  mvn -B "-Dquoin.test.flags=$flags" "$@" 2>&1 | shorten
}

# show_build_errors LOG
show_build_errors() {
  # With -Werror, javac reports the cause of a failure as a warning.
  grep -E -m 100 '^\[(ERROR|FATAL)]|^\[WARNING].*\.java:' "$1" || tail -n 50 "$1"
}

# Repeats the failed tests, because modules that are built in parallel interleave their output.
# Fails if there are any.
show_failures() {
  java .ci/ShowFailures.java . | shorten
}

# modules_with PATTERN: lists for Maven's -pl the modules with a test that contains the pattern.
modules_with() {
  grep -rlE --include='*.java' --exclude-dir=target "$1" . | sed -n 's|^\./\(.*\)/src/test/.*|\1|p' |
    sort -u | paste -sd, -
}

project_version() {
  sed -n 's|^  <version>\(.*\)</version>.*|\1|p' pom.xml
}
