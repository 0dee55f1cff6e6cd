package dev.quoin.kv.server.access;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Token keys from a JWKS or PEM file, which is read again on every refresh. */
final class KeyFile implements KeySource {
  private static final System.Logger LOG = System.getLogger(Tokens.class.getName());

  private final Path file;
  private final FileStore files;
  private volatile TokenKeys keys;
  private @Nullable String lastError;

  /** Throws INVALID_ARGUMENT for an unusable file. */
  KeyFile(Path file, FileStore files) {
    this.file = file;
    this.files = files;
    this.keys = TokenKeys.read(file, files);
  }

  @Override
  public TokenKeys keys() {
    return keys;
  }

  @Override
  public boolean refresh() {
    try {
      TokenKeys found = TokenKeys.readAllowingNone(file, files);
      lastError = null;
      if (found.content().equals(keys.content())) {
        return false;
      }
      keys = found;
      if (found.keys().isEmpty()) {
        LOG.log(
            System.Logger.Level.WARNING,
            "{0} has no usable key; all tokens are rejected until one is added",
            file);
      } else {
        LOG.log(System.Logger.Level.INFO, "loaded the changed token keys from {0}", file);
      }
      return true;
    } catch (KvException e) {
      String why = String.valueOf(e.getMessage());
      if (!why.equals(lastError)) {
        lastError = why;
        LOG.log(System.Logger.Level.WARNING, "keeping the previous token keys: {0}", why);
      }
      return false;
    }
  }
}
