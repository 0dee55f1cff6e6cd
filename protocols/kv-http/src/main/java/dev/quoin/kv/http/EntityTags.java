package dev.quoin.kv.http;

import dev.quoin.kv.Version;
import dev.quoin.kv.listener.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between entry versions and HTTP entity tags. */
final class EntityTags {
  static final String ANY = "*";

  private static final String TAG = "(?:W/)?\"[^\"]*\"";
  private static final Pattern ONE = Pattern.compile(TAG);
  private static final Pattern LIST = Pattern.compile(TAG + "(?:\\s*,\\s*" + TAG + ")*+");

  private EntityTags() {}

  static String of(Version version) {
    return '"' + version.toString() + '"';
  }

  /** Returns whether a header value, a list of tags or {@code *}, matches the version. */
  static boolean matches(String tags, Version version) {
    if (!tags.equals(ANY) && !LIST.matcher(tags).matches()) {
      throw HttpException.badRequest(
          "invalid entity tags: " + RequestTarget.shown(tags) + " (expected: quoted ETags or *)");
    }
    return tags.equals(ANY) || tags.contains(of(version));
  }

  /**
   * Returns the versions in a list of tags. Weak tags and tags from other servers are ignored,
   * because If-Match uses strong comparison (RFC 9110, section 13.1.1).
   */
  static List<Version> versions(String tags) {
    if (!LIST.matcher(tags).matches()) {
      throw HttpException.badRequest(
          "If-Match: " + RequestTarget.shown(tags) + " (expected: quoted ETags or *)");
    }
    List<Version> versions = new ArrayList<>();
    for (Matcher tag = ONE.matcher(tags); tag.find(); ) {
      // A weak tag keeps its W/ prefix and so does not parse.
      Version version = JsonText.version(tag.group().replace("\"", ""));
      if (version != null) {
        versions.add(version);
      }
    }
    return versions;
  }
}
