/**
 * The public API of Quoin, which is the same for an embedded store, a standalone server and a
 * replicated cluster. Start with {@link dev.quoin.kv.Kv} and {@link dev.quoin.kv.Keyspace}.
 *
 * <h2>Terms</h2>
 *
 * <p>A <em>keyspace</em> is a named, sorted map. In a cluster, each keyspace belongs to a
 * <em>pool</em>: a set of shards that are either replicated by Raft or eventually consistent. A
 * key's <em>route</em> is the part of the key that determines its shard.
 *
 * <h2>Exceptions</h2>
 *
 * <p>A failed store operation throws the unchecked {@link dev.quoin.kv.KvException}. That includes
 * arguments that the store rejects, such as an empty key, a malformed name or a timeout that is not
 * positive. The following programming errors throw standard JDK exceptions instead:
 *
 * <ul>
 *   <li>{@link java.lang.NullPointerException} for a null argument, unless the parameter is
 *       annotated as nullable. Some values and builders detect this only when they are used.
 *   <li>{@link java.lang.IllegalArgumentException} for an out-of-range number or duration passed to
 *       {@link dev.quoin.kv.Scan}, {@link dev.quoin.kv.Expiry} or {@link dev.quoin.kv.PutOptions}.
 *   <li>{@link java.lang.IndexOutOfBoundsException} for an invalid index into {@link
 *       dev.quoin.kv.Bytes}.
 *   <li>{@link java.lang.IllegalStateException} for using a finished {@link
 *       dev.quoin.kv.Transaction}.
 *   <li>The exceptions that {@link java.util.Iterator} and {@link java.util.Map} specify.
 * </ul>
 *
 * <p>Exceptions from a transaction function or from {@link dev.quoin.kv.Codec#encode} propagate
 * unchanged.
 *
 * <p>This package depends only on the JDK and the JSpecify annotations. It never exposes a type
 * from a storage engine, a transport or a replication library.
 */
@NullMarked
package dev.quoin.kv;

import org.jspecify.annotations.NullMarked;
