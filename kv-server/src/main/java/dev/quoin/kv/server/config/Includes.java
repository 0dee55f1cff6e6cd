package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the {@code include} statements of one file or text.
 *
 * <p>The parser's own includer skips a file that it cannot read or whose extension it does not
 * know, and every include of a file that was named without a directory. A node could then start
 * without its data or its security. This one skips only a file that is known not to exist.
 */
final class Includes
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
  /** The extensions that HOCON adds to a name without one, in decreasing order of precedence. */
  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

  private final List<Path> includingPaths;
  private final boolean isPipe;
  private final int depth;

  /** Receives the name of each include that is skipped. */
  private final Consumer<String> skipped;

  private Includes(List<Path> includingPaths, boolean isPipe, int depth, Consumer<String> skipped) {
    this.skipped = skipped;
    this.includingPaths = includingPaths;
    this.isPipe = isPipe;
    this.depth = depth;
  }

  /** Looks beside each of the including file's paths in turn. An anonymous pipe has none. */
  static Includes ofFile(List<Path> paths, int depth, Consumer<String> skipped) {
    return new Includes(paths, paths.isEmpty(), depth, skipped);
  }

  static Includes ofText(Consumer<String> skipped) {
    return new Includes(List.of(), false, 0, skipped);
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return this;
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String name) {
    URL url = asUrl(name);
    if (url != null) {
      return includeURL(context, url);
    }
    Path path = asPath(name);
    Optional<ConfigObject> file = parseFirst(path.isAbsolute() ? Stream.of(path) : siblings(path));
    if (file.isPresent()) {
      return file.get();
    }
    // As HOCON specifies, a name that is not a file may be a resource.
    String resource = name.replaceFirst("^/", "");
    Config found =
        ConfigFactory.parseResourcesAnySyntax(
            resource, plainOptions(context).setAllowMissing(true));
    if (!found.isEmpty()) {
      return found.root();
    }
    if (includingPaths.isEmpty() && !path.isAbsolute() && (isPipe || !filesNamed(path).isEmpty())) {
      throw refusal(name, "this configuration is not a file in a directory; use a full path");
    }
    return absent(context, name);
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File file) {
    Path path = asPath(file.getPath());
    return parseFirst(Stream.concat(Stream.of(path), siblings(path)))
        .orElseGet(() -> absent(context, file.getPath()));
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
    return url.getProtocol().equals("file")
        ? includeFile(context, asFile(url))
        : ConfigFactory.parseURL(url, plainOptions(context)).root();
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String resource) {
    return ConfigFactory.parseResourcesAnySyntax(resource, plainOptions(context)).root();
  }

  /**
   * Leaves the includes inside a resource or a download, which are relative to it, to the parser.
   */
  private static ConfigParseOptions plainOptions(ConfigIncludeContext context) {
    return ConfigParseOptions.defaults().setAllowMissing(context.parseOptions().getAllowMissing());
  }

  private Stream<Path> siblings(Path path) {
    return includingPaths.stream().map(including -> including.resolveSibling(path));
  }

  private Optional<ConfigObject> parseFirst(Stream<Path> candidates) {
    List<Path> files =
        candidates
            .map(Includes::filesNamed)
            .filter(it -> !it.isEmpty())
            .findFirst()
            .orElse(List.of());
    return files.stream()
        .map(file -> ConfigSource.parse(file, depth + 1, skipped).root())
        .reduce(ConfigObject::withFallback);
  }

  private static List<Path> filesNamed(Path path) {
    if (EXTENSIONS.stream().noneMatch(path.toString()::endsWith)) {
      List<Path> extended =
          EXTENSIONS.stream().map(it -> Path.of(path + it)).filter(Includes::mayExist).toList();
      if (!extended.isEmpty()) {
        return extended;
      }
    }
    return mayExist(path) ? List.of(path) : List.of();
  }

  /** Also true for a broken link, and in a directory that this process may not search. */
  private static boolean mayExist(Path file) {
    return !Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
  }

  private ConfigObject absent(ConfigIncludeContext context, String name) {
    if (name.contains("*") || name.contains("${") || name.startsWith("~/")) {
      throw refusal(
          name, "wildcards, variables and ~ are not expanded; write out each file's path");
    }
    if (!context.parseOptions().getAllowMissing()) {
      throw refusal(name, "the file is required, but does not exist");
    }
    skipped.accept(name);
    return ConfigFactory.empty().root();
  }

  @SuppressWarnings("deprecation") // URI rejects some URLs that the parser accepts.
  private static @Nullable URL asUrl(String name) {
    try {
      return new URL(name);
    } catch (MalformedURLException e) {
      return null;
    }
  }

  private static File asFile(URL url) {
    try {
      return new File(url.toURI());
    } catch (URISyntaxException | IllegalArgumentException e) {
      // The path is relative, or has characters that are not escaped.
      return new File(url.getPath());
    }
  }

  private static Path asPath(String name) {
    try {
      return Path.of(name);
    } catch (InvalidPathException e) {
      throw refusal(name, e.getReason());
    }
  }

  private static RuntimeException refusal(String name, String reason) {
    return Settings.error("the configuration cannot include \"%s\": %s".formatted(name, reason));
  }
}
