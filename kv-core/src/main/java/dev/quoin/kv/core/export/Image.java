package dev.quoin.kv.core.export;

import java.util.function.Consumer;

/** The content of a store or a cluster at one moment, from which a new one can be made. */
public interface Image {
  /** Returns the pools and keyspaces as of that moment. */
  Layout layout();

  /** Hands over rows that, applied in this order to nothing, give the entries. Blocks. */
  void replay(Consumer<Row> sink);
}
