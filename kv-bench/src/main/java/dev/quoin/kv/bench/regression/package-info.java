/** {@code kv bench regression}: this build and a released one take turns at the same loads. */
@NullMarked
package dev.quoin.kv.bench.regression;

import org.jspecify.annotations.NullMarked;
