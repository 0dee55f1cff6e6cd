package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.RespWriter;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to a channel or channel pattern. Each change is published on two channels, one
 * named after the key and one after the event:
 *
 * <pre>
 *   __keyspace@0__:user:1      set
 *   __keyevent@0__:set         user:1
 * </pre>
 *
 * @param name the channel or pattern as the client sent it
 * @param pattern the compiled pattern, or null for a plain channel
 * @param database the database part of the name, or null if it matches any database
 * @param keyspace the keyspace of that database, or null if it matches any
 * @param range the keys that can match
 */
record Subscription(
    Bytes name,
    @Nullable Glob pattern,
    @Nullable String database,
    @Nullable String keyspace,
    KeyRange range) {
  /** The supported events: a key was written, deleted or expired. */
  private static final List<String> EVENTS = List.of("set", "del", "expired");

  /** Far above the longest key. Parsing a name copies it several times. */
  private static final int MAX_NAME_BYTES = 64 << 10;

  private static final String BY_KEY = "__keyspace@";
  private static final String BY_EVENT = "__keyevent@";
  private static final String END = "__:";

  /**
   * Parses a channel name or pattern.
   *
   * @throws CommandException if no notification could ever match it
   */
  static Subscription of(Bytes name, boolean isPattern, Subscriber session) {
    if (name.length() > MAX_NAME_BYTES) {
      throw new CommandException(
          "ERR the channel or pattern exceeds the limit of " + MAX_NAME_BYTES + " bytes");
    }
    // ISO-8859-1 maps each byte to one char, so string indexes are byte indexes.
    String text = new String(name.toByteArray(), StandardCharsets.ISO_8859_1);
    Glob pattern = isPattern ? new Glob(name) : null;
    boolean isByEvent = text.startsWith(BY_EVENT);
    int end = isByEvent || text.startsWith(BY_KEY) ? text.indexOf(END) : -1;
    if (end < 0) {
      if (pattern == null || !isChannelPrefix(pattern.literalPrefix().toUtf8())) {
        throw unsupported(name);
      }
      return new Subscription(name, pattern, null, null, KeyRange.all());
    }
    Bytes rest = name.slice(end + END.length(), name.length());
    Glob restPattern = isPattern ? new Glob(rest) : null;
    if (isByEvent && EVENTS.stream().noneMatch(event -> matchesEvent(rest, restPattern, event))) {
      throw unsupported(name);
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

  private static boolean matchesEvent(Bytes rest, @Nullable Glob pattern, String event) {
    Bytes known = Bytes.utf8(event);
    return pattern == null ? rest.equals(known) : pattern.matches(known);
  }

  /** Returns whether a notification channel can start with a pattern's literal prefix. */
  private static boolean isChannelPrefix(String prefix) {
    return BY_KEY.startsWith(prefix)
        || BY_EVENT.startsWith(prefix)
        || prefix.startsWith(BY_KEY)
        || prefix.startsWith(BY_EVENT);
  }

  private static String keyspace(String database, Subscriber session) {
    try {
      return session.keyspaceOf(database);
    } catch (KvException e) {
      throw new CommandException("ERR " + e.getMessage());
    }
  }

  private static CommandException unsupported(Bytes name) {
    String shown = name.slice(0, Math.min(128, name.length())).toUtf8();
    return new CommandException(
        "ERR unsupported channel '%s'; use %s0%s followed by a key, or %s0%s followed by one of %s"
            .formatted(shown, BY_KEY, END, BY_EVENT, END, String.join(", ", EVENTS)));
  }

  /** Writes the messages for a change that match this subscription. */
  void publish(
      KeyspaceWatch.Notification notification,
      String defaultDatabase,
      Subscriber session,
      ByteBuf out) {
    if (range.contains(notification.key())) {
      String shownDatabase = database == null ? defaultDatabase : database;
      Bytes event = Bytes.utf8(notification.event());
      publish(
          Bytes.utf8(BY_KEY + shownDatabase + END).concat(notification.key()), event, session, out);
      publish(
          Bytes.utf8(BY_EVENT + shownDatabase + END).concat(event),
          notification.key(),
          session,
          out);
    }
  }

  private void publish(Bytes channel, Bytes message, Subscriber session, ByteBuf out) {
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
