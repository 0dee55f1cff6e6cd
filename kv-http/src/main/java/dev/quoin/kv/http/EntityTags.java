package dev.quoin.kv.http;

import dev.quoin.kv.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Versions as entity tags, and the conditions that are made of them. */
final class EntityTags {
  static final String ANY = "*";

  private static final String TAG = "(?:W/)?\"[^\"]*\"";
  private static final Pattern ONE = Pattern.compile(TAG);
  private static final Pattern LIST = Pattern.compile(TAG + "(?:\\s*,\\s*" + TAG + ")*+");
  private static final Pattern VERSION = Pattern.compile("\"([0-9]{1,20})\\.([0-9]{1,10})\"");

  private EntityTags() {}

  static String of(Version version) {
    return '"' + version.toString() + '"';
  }

  /** Returns whether a header with tags, or with a star, names the version. */
  static boolean matches(String tags, Version version) {
    if (!tags.equals(ANY) && !LIST.matcher(tags).matches()) {
      throw Refusal.badRequest(
          "entity tags: " + Target.shown(tags) + " (expected: as in ETag, with its quotes, or *)");
    }
    return tags.equals(ANY) || tags.contains(of(version));
  }

  /**
   * Returns the versions that a list of tags names. Weak tags and tags of other servers name none,
   * because If-Match compares strongly (RFC 9110, section 13.1.1).
   */
  static List<Version> versions(String tags) {
    if (!LIST.matcher(tags).matches()) {
      throw Refusal.badRequest(
          "If-Match: " + Target.shown(tags) + " (expected: ETags with their quotes, or *)");
    }
    List<Version> versions = new ArrayList<>();
    for (Matcher tag = ONE.matcher(tags); tag.find(); ) {
      Matcher version = VERSION.matcher(tag.group());
      try {
        if (version.matches()) {
          versions.add(
              new Version(
                  Long.parseUnsignedLong(version.group(1)),
                  Integer.parseUnsignedInt(version.group(2))));
        }
      } catch (NumberFormatException e) {
        // Larger than any version.
      }
    }
    return versions;
  }
}
