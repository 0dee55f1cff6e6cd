package dev.quoin.kv.cluster.catalog;

/** Aborts a refused command. Never escapes this package. */
final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Refusal reason;

  RefusedException(Refusal reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  CatalogResult.Refused toResult() {
    return new CatalogResult.Refused(reason, String.valueOf(getMessage()));
  }
}
