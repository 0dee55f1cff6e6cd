package dev.quoin.kv.spi.transport;

/** The authenticated identity of a client. */
@FunctionalInterface
public interface Identity {
  /** The system keyspace that stores accounts. Commands that clear user data must skip it. */
  String ACCOUNTS = "quoin.security";

  /** The identity of an unauthenticated client. */
  Identity NOBODY = () -> "";

  /** Returns the user name, which is empty for {@link #NOBODY}. */
  String name();
}
