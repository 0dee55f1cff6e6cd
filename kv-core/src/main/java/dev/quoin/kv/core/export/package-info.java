/**
 * How the entries and changes of a store or a cluster are read for a backup, and written into
 * engines again. Depends on kv-spi and {@code core.entry}. Start at {@link
 * dev.quoin.kv.core.export.Export}.
 */
@NullMarked
package dev.quoin.kv.core.export;

import org.jspecify.annotations.NullMarked;
