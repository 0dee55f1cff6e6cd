# shellcheck shell=sh disable=SC2154,SC2034
# Sourced by "kv server" and "kv dev". Adds JVM flags that suit this machine, and sets node_archive
# or node_class_list for class data sharing. docs/reference/command.md lists the flags.
# This script only sizes the JVM. The node derives its own limits from what the JVM then has.

min() { echo $(($1 < $2 ? $1 : $2)); }
max() { echo $(($1 > $2 ? $1 : $2)); }

heap_flags=
for flag in $user_flags; do
  case $flag in
    -Xm[sx]* | -XX:*HeapSize=* | -XX:*RAM* | -XX:ActiveProcessorCount=* | -XX:?UseContainerSupport)
      heap_flags="$heap_flags $flag" ;;
  esac
done

# Ask the JVM for the CPUs and the memory, because it knows the limits of containers.
machine=$(
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  # shellcheck disable=SC2086  # It is a list of words.
  "$java" -Xlog:gc+init -XX:+UseSerialGC -XX:-UsePerfData $heap_flags -version 2>/dev/null
) || machine=

# Prints a size from the JVM's report in MiB, or nothing.
mebibytes() {
  size=$(echo "$machine" | sed -n "s/.* $1: \([0-9][0-9]*[BKMG]\)\$/\1/p")
  case $size in
    *G) echo $((${size%G} * 1024)) ;;
    *M) echo "${size%M}" ;;
    *K) echo $((${size%K} / 1024)) ;;
    *B) echo $((${size%B} / 1048576)) ;;
  esac
}
cpus=$(echo "$machine" | sed -n 's/.* CPUs: .* \([0-9][0-9]*\) available.*/\1/p')
memory=$(mebibytes Memory)
heap=$(mebibytes 'Heap Max Capacity')

if [ -n "$cpus" ] && [ -n "$memory" ] && [ -n "$heap" ] && ! has_unread_flags; then
  # The heap may grow to a quarter of the memory, which leaves the rest to the page cache. On a small
  # machine it gets most of what the JVM itself does not need.
  if ! is_set -Xmx MaxHeapSize MaxRAM MinRAM -Xms InitialHeapSize MinHeapSize InitialRAM; then
    heap=$(max $((memory / 4)) "$(min $(((memory - 128) * 3 / 5)) 512)")
    add "-Xmx${heap}m"
  fi
  add "-XX:MaxDirectMemorySize=$(max "$(min $((heap * 3 / 4)) $(((memory - heap) / 2)))" 64)m"

  # The heap starts small, and grows with the live data instead of with the allocation rate.
  if ! is_set UseZGC UseShenandoahGC UseParallelGC; then
    if ! is_set -Xms InitialHeapSize MinHeapSize InitialRAM; then
      # A smaller start would keep the collector busy while the node warms up.
      add "-Xms$(min $((heap * 3 / 4)) 192)m"
      young=$(min $((cpus * 20)) "$(min $((heap / 4)) 512)")
      is_set -Xmn NewSize NewRatio || add "-XX:NewSize=${young}m" "-XX:MaxNewSize=${young}m"
    fi
    # The JVM chooses G1 on all but the smallest machines. Large values fragment a small G1 heap.
    if [ "$heap" -lt 256 ] && ! is_set UseG1GC; then
      add -XX:+UseSerialGC
    elif is_set UseG1GC || { [ "$cpus" -ge 2 ] && [ "$memory" -ge 1792 ] && ! is_set UseSerialGC; }; then
      # G1 would trade memory for fewer pauses until it has used the whole heap.
      is_set HeapFreeRatio || add -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=40
      add -XX:GCTimeRatio=1 -XX:-G1UseAdaptiveIHOP
      [ "$major" -gt 25 ] || add -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0
      # What survives a collection is mostly recent log entries, which survive the next one too.
      add -XX:MaxTenuringThreshold=1
    fi
  fi

  # With few CPUs, the optimizing compiler would compete with requests for minutes. Less inlining
  # cuts its work by more than half.
  if { [ "$cpus" -le 2 ] || [ "$memory" -lt 1024 ]; } && ! is_set MaxInlineLevel; then
    add -XX:FreqInlineSize=50 -XX:MaxInlineLevel=4 -XX:InlineSmallCode=500 -XX:LoopOptsCount=5 \
      -XX:-UseLoopPredicate -XX:-UseProfiledLoopPredicate -XX:-DoEscapeAnalysis
    # Counting branches slows unoptimized code, and each branch that was not taken yet would later
    # make the JVM discard the optimized method and compile it again.
    add -XX:+UnlockDiagnosticVMOptions -XX:-C1ProfileBranches
    # Code that runs only for heartbeats and at startup is not worth optimizing.
    add -XX:Tier4InvocationThreshold=20000 -XX:Tier4MinInvocationThreshold=2400 -XX:Tier4CompileThreshold=60000
  fi
fi

# Otherwise every thread keeps a buffer for its largest write.
add -Djdk.nio.maxCachedBufferSize=262144
# By default, glibc keeps up to eight pools of freed memory per CPU.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-${cpus:-2}}"

# Archives the classes that the node has loaded in its first minute, for its next start.
create_node_archive() {
  trap 'rm -rf "$work"' EXIT
  trap exit HUP INT TERM
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do
    sleep 5
    kill -0 $$ || return 0
  done
  # "kv dev" writes one list for each process. The last line of a list may be incomplete.
  # shellcheck disable=SC2012  # The names are "pid" and a number.
  sed '$d' "$work/$(ls -S "$work" | head -n 1)" | grep -v '^@.*\(picocli\|quoin/kv/cli\)' >"$work/list"
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  nice -n 19 "$java" -Xshare:dump "-XX:SharedClassListFile=$work/list" \
    "-XX:SharedArchiveFile=$work/classes" -XX:+UseG1GC -Xmx256m -cp "$classpath" || : >"$work/classes"
  printf '%s\n' "$files" >"$work/made-of"
  rm -f "$cache/node-made-of"
  mv -f "$work/classes" "$cache/node-classes"
  mv -f "$work/made-of" "$cache/node-made-of"
}

if sets_class_sharing; then
  :
elif [ -s "$home/lib/node-classes" ]; then
  node_archive=$home/lib/node-classes
elif [ -O "$cache/node-classes" ] && [ "$(cat "$cache/node-made-of" 2>/dev/null)" = "$files" ]; then
  [ ! -s "$cache/node-classes" ] || node_archive=$cache/node-classes
elif [ "${memory:-0}" -ge 2048 ]; then
  # A second JVM creates the archive, so there must be memory to spare.
  work=$cache/new-node
  [ -z "$(find "$work" -prune -mmin +60 2>/dev/null)" ] || rm -rf "$work"
  if (umask 077 && mkdir -p "$cache" && mkdir "$work") 2>/dev/null; then
    node_class_list=$work/%p
    (create_node_archive </dev/null >/dev/null 2>&1 &)
  fi
fi
