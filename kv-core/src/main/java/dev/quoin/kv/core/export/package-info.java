/**
 * Reads the entries and changes of a store or cluster for a backup, and writes them back into
 * engines. Depends on kv-spi and {@code core.entry}. Start at {@link
 * dev.quoin.kv.core.export.Export}.
 */
@NullMarked
package dev.quoin.kv.core.export;

import org.jspecify.annotations.NullMarked;
