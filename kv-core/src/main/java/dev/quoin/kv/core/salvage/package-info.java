/**
 * The parts of {@link dev.quoin.kv.core.Salvage} that need none of its public types: what is left
 * of a damaged store's metadata, and the directory that receives the copy.
 *
 * <p>Start at {@link dev.quoin.kv.core.salvage.SalvagedMetadata}. May use {@code meta} and the
 * packages that it uses.
 */
@NullMarked
package dev.quoin.kv.core.salvage;

import org.jspecify.annotations.NullMarked;
