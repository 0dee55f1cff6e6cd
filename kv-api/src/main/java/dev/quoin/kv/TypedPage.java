package dev.quoin.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Page} with decoded keys and values.
 *
 * @param entries the entries, in scan order
 * @param next the scan for the next page, or {@code null} if this is the last page
 */
public record TypedPage<K, V>(List<TypedEntry<K, V>> entries, @Nullable Scan next) {
  /** Creates a page with an unmodifiable copy of the entries. */
  public TypedPage {
    entries = List.copyOf(entries);
  }
}
