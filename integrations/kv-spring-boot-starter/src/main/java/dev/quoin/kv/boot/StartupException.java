package dev.quoin.kv.boot;

import org.jspecify.annotations.Nullable;

/** A mistake in the configuration, with the action that corrects it. */
final class StartupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String action;

  StartupException(String description, String action, @Nullable Throwable cause) {
    super(description, cause);
    this.action = action;
  }

  String action() {
    return action;
  }
}
