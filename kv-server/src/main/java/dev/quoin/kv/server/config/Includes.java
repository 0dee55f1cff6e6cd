package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the {@code include} statements of one file or text.
 *
 * <p>The parser's own includer skips a file that is missing or unreadable, or whose extension it
 * does not know, and every include of a file that was named without a directory. A node could then
 * start without its data or its security. This one skips nothing, even without {@code required}.
 */
final class Includes
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
  /** The extensions that HOCON adds to a name without one, in decreasing order of precedence. */
  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

  private final List<Path> includingPaths;
  private final boolean isPipe;
  private final int depth;

  private Includes(List<Path> includingPaths, boolean isPipe, int depth) {
    this.includingPaths = includingPaths;
    this.isPipe = isPipe;
    this.depth = depth;
  }

  /** Looks beside each of the including file's paths in turn. An anonymous pipe has none. */
  static Includes ofFile(List<Path> paths, int depth) {
    return new Includes(paths, paths.isEmpty(), depth);
  }

  static Includes ofText() {
    return new Includes(List.of(), false, 0);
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
    Optional<ConfigObject> resource = parseResource(name.replaceFirst("^/", ""));
    if (resource.isPresent()) {
      return resource.get();
    }
    if (includingPaths.isEmpty() && !path.isAbsolute() && (isPipe || !filesNamed(path).isEmpty())) {
      throw refusal(name, "this configuration is not a file in a directory; use a full path");
    }
    throw absent(name);
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File file) {
    Path path = asPath(file.getPath());
    return parseFirst(Stream.concat(Stream.of(path), siblings(path)))
        .orElseThrow(() -> absent(file.getPath()));
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
    return url.getProtocol().equals("file")
        ? includeFile(context, asFile(url))
        : ConfigFactory.parseURL(url, RequiredIncludes.OPTIONS).root();
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String resource) {
    return parseResource(resource).orElseThrow(() -> absent(resource));
  }

  private static Optional<ConfigObject> parseResource(String name) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    boolean exists =
        Stream.concat(Stream.of(""), EXTENSIONS.stream())
            .anyMatch(extension -> loader.getResource(name + extension) != null);
    return exists
        ? Optional.of(ConfigFactory.parseResourcesAnySyntax(name, RequiredIncludes.OPTIONS).root())
        : Optional.empty();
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
        .map(file -> ConfigSource.parse(file, depth + 1).root())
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

  private static RuntimeException absent(String name) {
    return refusal(
        name,
        name.contains("*") || name.contains("${") || name.startsWith("~/")
            ? "wildcards, variables and ~ are not expanded; write out each file's path"
            : "it does not exist; provide the file, even if empty, or remove the include");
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
