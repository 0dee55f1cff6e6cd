/** {@code kv bench backup}, which measures backups and restores. */
@NullMarked
package dev.quoin.kv.bench.cluster.backup;

import org.jspecify.annotations.NullMarked;
