package dev.quoin.kv.listener.loop;

import io.netty.util.internal.PlatformDependent;

/**
 * Keeps Netty from pinning the class loader of a redeployed application. Its allocators register a
 * listener with the JDK's Flight Recorder, which stays until a recording starts and cannot be
 * removed from outside. So if Netty is part of the application, and nothing has used it or chosen
 * otherwise, it starts without those events.
 */
final class FlightRecorderFix {
  private static final String PROPERTY = "io.netty.jfr.enabled";

  private FlightRecorderFix() {}

  static void apply() {
    boolean mayUnload =
        !ClassLoader.getSystemClassLoader().equals(PlatformDependent.class.getClassLoader());
    if (mayUnload && System.getProperties().putIfAbsent(PROPERTY, "false") == null) {
      try {
        // Netty reads the property once, when this class is initialized.
        var _ = PlatformDependent.javaVersion();
      } finally {
        System.clearProperty(PROPERTY);
      }
    }
  }
}
