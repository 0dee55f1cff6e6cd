package dev.quoin.kv.cli.data;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "ttl",
    description = {
      "Show or change the time to live of a key.",
      "Without TIME, prints the remaining seconds, or 'never' if the key does not expire."
    })
public final class TtlCommand extends KeyCommand {
  private static final long MILLIS = 1000;

  @Parameters(index = "0", paramLabel = "KEY", description = "Key to inspect or change.")
  Bytes key = Bytes.EMPTY;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TIME",
      converter = ExpiryConverter.class,
      description = "New time to live, such as 500ms, 90s, 5m, 12h or 7d, or never.")
  @Nullable Expiry expiry;

  TtlCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() {
    key = parseKey(key);
    if (expiry == null) {
      store.useReadOnly();
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    if (expiry != null) {
      if (!keyspace.expire(key, expiry)) {
        return notFound(key);
      }
      printer().result("OK", Map.of("changed", true));
      return 0;
    }
    Optional<Instant> end = keyspace.expiry(key);
    if (end.isPresent()) {
      long left = end.get().toEpochMilli() - Platform.system().clock().wallMillis();
      long seconds = Math.max(0, Math.ceilDiv(left, MILLIS));
      printer().result(Long.toString(seconds), Map.of("seconds", seconds, "expires", end.get()));
      return 0;
    }
    if (keyspace.get(key).isEmpty()) {
      return notFound(key);
    }
    printer().result("never", Map.of("expires", "never"));
    return 0;
  }
}
