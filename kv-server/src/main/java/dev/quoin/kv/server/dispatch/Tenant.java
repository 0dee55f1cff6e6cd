package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.transport.Identity;

/** An identity that gets its own share of a node's limits. All other clients share one. */
@Internal
public interface Tenant extends Identity {
  /** Returns a name that no other user has, whichever way they authenticate. Not empty. */
  String qualifiedName();
}
