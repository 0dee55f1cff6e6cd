package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.Refusal;
import dev.quoin.kv.resp.codec.RespWriter;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A channel that a client listens to, or a pattern of channels. Each change is told on two of them,
 * whose names are made of the database, and the key or what happened to it:
 *
 * <pre>
 *   __keyspace@0__:user:1      set
 *   __keyevent@0__:set         user:1
 * </pre>
 *
 * @param name the channel, or the pattern
 * @param pattern the pattern, or null
 * @param database the database as the client calls it; null if it may be any
 * @param keyspace the keyspace that this is
 * @param range the keys that matter
 */
record Subscription(
    Bytes name,
    @Nullable Glob pattern,
    @Nullable String database,
    @Nullable String keyspace,
    KeyRange range) {
  /** What a change tells: a value was written, or the entry is gone, for whatever reason. */
  private static final List<String> EVENTS = List.of("set", "del", "expired");

  private static final String BY_KEY = "__keyspace@";
  private static final String BY_EVENT = "__keyevent@";
  private static final String END = "__:";

  /**
   * Reads the name of a channel, or a pattern.
   *
   * @throws Refusal if nothing would ever be heard
   */
  static Subscription of(Bytes name, boolean isPattern, Subscriber session) {
    // One char for each byte.
    String text = new String(name.toByteArray(), StandardCharsets.ISO_8859_1);
    Glob pattern = isPattern ? new Glob(name) : null;
    boolean isByEvent = text.startsWith(BY_EVENT);
    int end = isByEvent || text.startsWith(BY_KEY) ? text.indexOf(END) : -1;
    if (end < 0) {
      if (pattern == null || !mayBegin(pattern.literalPrefix().toUtf8())) {
        throw silent(name);
      }
      return new Subscription(name, pattern, null, null, KeyRange.all());
    }
    Bytes rest = name.slice(end + END.length(), name.length());
    Glob restPattern = isPattern ? new Glob(rest) : null;
    if (isByEvent && EVENTS.stream().noneMatch(event -> isOne(rest, restPattern, event))) {
      throw silent(name);
    }
    String database = text.substring(BY_KEY.length(), end);
    if (isPattern && database.chars().anyMatch(c -> "*?[\\".indexOf(c) >= 0)) {
      return new Subscription(name, pattern, null, null, KeyRange.all());
    }
    KeyRange range =
        isByEvent
            ? KeyRange.all()
            : restPattern == null
                ? KeyRange.single(rest)
                : KeyRange.prefix(restPattern.literalPrefix());
    return new Subscription(name, pattern, database, keyspace(database, session), range);
  }

  private static boolean isOne(Bytes rest, @Nullable Glob pattern, String event) {
    Bytes known = Bytes.utf8(event);
    return pattern == null ? rest.equals(known) : pattern.matches(known);
  }

  /** Returns whether a channel may begin with what a pattern begins with. */
  private static boolean mayBegin(String prefix) {
    return BY_KEY.startsWith(prefix)
        || BY_EVENT.startsWith(prefix)
        || prefix.startsWith(BY_KEY)
        || prefix.startsWith(BY_EVENT);
  }

  private static String keyspace(String database, Subscriber session) {
    try {
      return session.keyspaceOf(database);
    } catch (KvException e) {
      throw new Refusal("ERR " + e.getMessage());
    }
  }

  private static Refusal silent(Bytes name) {
    String shown = name.slice(0, Math.min(128, name.length())).toUtf8();
    return new Refusal(
        "ERR nothing is ever told on the channel '%s' (expected: %s0%s and a key, or %s0%s and one of %s)"
            .formatted(shown, BY_KEY, END, BY_EVENT, END, String.join(", ", EVENTS)));
  }

  /** Tells of a change in a keyspace what is to be heard here. */
  void tell(KeyspaceWatch.Told told, String usualDatabase, Subscriber session, ByteBuf out) {
    if (range.contains(told.key())) {
      String its = database == null ? usualDatabase : database;
      Bytes event = Bytes.utf8(told.event());
      tell(Bytes.utf8(BY_KEY + its + END).concat(told.key()), event, session, out);
      tell(Bytes.utf8(BY_EVENT + its + END).concat(event), told.key(), session, out);
    }
  }

  private void tell(Bytes channel, Bytes message, Subscriber session, ByteBuf out) {
    if (pattern == null ? !name.equals(channel) : !pattern.matches(channel)) {
      return;
    }
    RespWriter.push(out, session, pattern == null ? 3 : 4);
    RespWriter.bulk(out, pattern == null ? "message" : "pmessage");
    if (pattern != null) {
      RespWriter.bulk(out, name);
    }
    RespWriter.bulk(out, channel);
    RespWriter.bulk(out, message);
  }
}
