package dev.quoin.kv.internal.status;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How full one resource of a node is, as the node reports it among its facts. The names of the
 * facts start with the resource, as in {@code disk_used_bytes}.
 *
 * @param limitBytes how much the node may use
 * @param state {@link #OK}, {@link #LOW} or {@link #FULL}
 */
public record ResourceUse(long usedBytes, long limitBytes, long percent, String state) {
  public static final String MEMORY = "memory";
  public static final String DISK = "disk";
  public static final List<String> RESOURCES = List.of(MEMORY, DISK);

  public static final String OK = "ok";

  /** The state in which little is left, but the node still accepts new data. */
  public static final String LOW = "low";

  /** The state in which the cluster rejects writes that add data to the node's shards. */
  public static final String FULL = "full";

  private static final String USED = "_used_bytes";
  private static final String LIMIT = "_limit_bytes";
  private static final String PERCENT = "_percent";
  private static final String STATE = "_state";

  /** Returns null if the resource has no limit, or if the node's release does not report it. */
  public static @Nullable ResourceUse read(String resource, Map<String, String> facts) {
    String state = facts.get(resource + STATE);
    if (state == null) {
      return null;
    }
    return new ResourceUse(
        Long.parseLong(facts.getOrDefault(resource + USED, "0")),
        Long.parseLong(facts.getOrDefault(resource + LIMIT, "0")),
        Long.parseLong(facts.getOrDefault(resource + PERCENT, "0")),
        state);
  }

  /** Adds the facts that {@link #read} and the console read. */
  public void write(String resource, Map<String, String> facts) {
    facts.put(resource + USED, Long.toString(usedBytes));
    facts.put(resource + LIMIT, Long.toString(limitBytes));
    facts.put(resource + PERCENT, Long.toString(percent));
    facts.put(resource + STATE, state);
  }
}
