/**
 * Adapts Quoin and etcd clusters to the load generators. Start at {@code Store}. Only {@code
 * EtcdStore} depends on jetcd.
 */
@NullMarked
package dev.quoin.kv.bench.cluster.store;

import org.jspecify.annotations.NullMarked;
