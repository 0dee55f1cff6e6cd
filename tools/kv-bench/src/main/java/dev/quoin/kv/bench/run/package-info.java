/**
 * What every benchmark runs on: {@link dev.quoin.kv.bench.run.Rounds} collects {@link
 * dev.quoin.kv.bench.run.Result}s, and {@link dev.quoin.kv.bench.run.ChildProcess} starts
 * processes.
 *
 * <p>Depends on no other package of this module.
 */
@NullMarked
package dev.quoin.kv.bench.run;

import org.jspecify.annotations.NullMarked;
