package dev.quoin.kv.cli.command;

/** The Quoin release that this command belongs to. */
public final class Release {
  /** Must match the Maven project version. A test in kv-dist checks this. */
  public static final String VERSION = "0.1.0-SNAPSHOT";

  private Release() {}
}
