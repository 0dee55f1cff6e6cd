package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.net.URL;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes each include inside a resource or a download required. Such an include is relative to its
 * source, so the parser's own includer resolves it.
 */
record RequiredIncludes(@Nullable ConfigIncluder parser)
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
  static final ConfigParseOptions OPTIONS =
      ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(new RequiredIncludes(null));

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return parser == null ? new RequiredIncludes(fallback) : this;
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String name) {
    return parserAs(ConfigIncluder.class).include(required(context), name);
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File file) {
    return parserAs(ConfigIncluderFile.class).includeFile(required(context), file);
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
    return parserAs(ConfigIncluderURL.class).includeURL(required(context), url);
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String resource) {
    return parserAs(ConfigIncluderClasspath.class).includeResources(required(context), resource);
  }

  private <T> T parserAs(Class<T> type) {
    return type.cast(Objects.requireNonNull(parser));
  }

  private static ConfigIncludeContext required(ConfigIncludeContext context) {
    return context.setParseOptions(context.parseOptions().setAllowMissing(false));
  }
}
