/** A binding for the Yahoo! Cloud Serving Benchmark, and {@code kv bench ycsb}, which runs it. */
@NullMarked
package dev.quoin.kv.bench.ycsb;

import org.jspecify.annotations.NullMarked;
