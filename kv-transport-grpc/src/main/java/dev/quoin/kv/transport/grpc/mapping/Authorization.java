package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.spi.transport.Credentials;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/** Reads and writes credentials in the HTTP {@code authorization} header. */
public final class Authorization {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private Authorization() {}

  /** Returns the header value, or null if there are no credentials. */
  public static @Nullable String text(Credentials credentials) {
    return credentials.isNone() ? null : credentials.toHeader();
  }

  public static void put(Metadata headers, @Nullable String text) {
    if (text != null) {
      headers.put(AUTHORIZATION, text);
    }
  }

  /** Returns the credentials, which are empty if the header is missing or not recognized. */
  public static Credentials read(Metadata headers) {
    return Credentials.ofHeader(headers.get(AUTHORIZATION));
  }
}
